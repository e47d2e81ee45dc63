// Describes items with what their signed summaries say, and finds the goods that an event moves.
import type { ItemView__Output } from "../generated/custody/v1/ItemView.js";
import type { Concern } from "../generated/verifier/index.js";
import { decodeEvent } from "./exact.js";
import type { SignedEvent } from "./signing.js";

type Flag = "recalled" | "stolen" | "lost";

/** An item's state, which one node supplies without proof, and its concerns, which a quorum has signed. */
export type Item = Omit<ItemView__Output, Flag | "news"> & {
  /** The stops of the import rules, and then the stops, warnings and notes of the item's summary. */
  concerns: Concern[];
  /** The concerns that keep a dealer from trading the item. If the nodes gave no summary, that is "not-checked". */
  stops: Concern[];
} & Record<Flag, boolean | undefined>; // undefined if the nodes gave no summary

/** What a claim in a summary rests on: the values of its basis. */
export const Basis = {
  /** The seller's own statement. */
  SELLER: 1,
  /** A copy of a document, which an owner has filed. */
  COPY: 2,
  /** The confirmation of an accredited issuer. */
  ISSUER: 3,
} as const;

const NOT_CHECKED: Concern = { code: "not-checked", rank: "stop", found: { countries: [] }, was: {} };

/** concerns are those of the item's summary, or undefined if there is none. */
export const stopsAmong = (concerns: Concern[] = [NOT_CHECKED]) => concerns.filter(({ rank }) => rank === "stop");

/** A node's view knows only of entries that name the item. The summary also knows of its producer, documents and lot. */
export function checkedItem(view: ItemView__Output, concerns: Concern[] | undefined): Item {
  const stops = stopsAmong(concerns);
  const flag = (code: Flag) => view[code] || (concerns && stops.some((stop) => stop.code === code));
  const item = { ...view, concerns: concerns ?? stops, stops, recalled: flag("recalled"), stolen: flag("stolen"), lost: flag("lost") };
  Reflect.deleteProperty(item, "news");
  return item;
}

/** Returns the item of an offer, an acceptance or a release. */
export function movedItem({ event }: SignedEvent): Buffer | undefined {
  const { offer, accept, release } = decodeEvent(event);
  return (offer ?? accept ?? release)?.item?.item;
}
