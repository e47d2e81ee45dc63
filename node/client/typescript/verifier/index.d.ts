// The types of index.js, as far as the package uses them.
import type * as page from "./summarytypes.js";

// The page's types have only the fields that the page reads. A flag is 1 or absent.
export type Concern = page.Concern;
export type Description = {
  shape?: string; species?: string; colour?: string; clarity?: string; cut?: string; growth?: string; grade?: string; photo_sha256?: string;
  length_um?: number; width_um?: number; height_um?: number; depth_permyriad?: number; table_permyriad?: number;
};
export type Matter = page.Matter & {
  stage?: string; mass?: number; basis?: string; count?: number; count_basis?: string; equal_pieces?: number; composition: unknown[];
  treatments: string[]; treated_by?: number; model: unknown; incomplete?: number; metal?: string; fineness?: number;
};
export type Source = {
  metal?: string; kind?: string; countries?: string; mine?: string; producer?: string; state_ownership?: string; refiner?: string; refiner_id?: string;
};
export type Dates = { lots: { locations: { country?: string; level?: string; issued?: number; recorded?: number }[] }[]; lots_omitted?: number };
export type Former = {
  matter: Matter; origin: Omit<Origin, keyof Source>; stone: { low?: number }; tariff: { code?: string }; dates: Dates;
  on_bill?: number; unlisted?: number; partly?: number;
};
export type Origin = Omit<page.Origin, "former" | "alternatives"> & { source: Source; former: Former[]; alternatives: Source[] };
export type Part = Omit<page.Part, "numbers" | "origin"> & {
  matter: Matter;
  origin: Origin[];
  screening: { voided: string[]; tariff: { code?: string }; dates: Dates };
  description: Description;
  numbers: { kind: string; issuer?: string; number?: string }[];
  grading: { grades: page.Word; number: page.Word; regraded?: number };
  kimberley?: number;
};
export type Summary = Omit<page.Summary, "matter" | "parts"> & { matter: Matter; parts: Part[] };
export type Endpoint = { client_address: string; tls_key_sha256: string };
// Under rules version 1 and in a genesis, a node's endpoint is among its own fields.
export type Node = { id: string; association: string } & (Endpoint | { endpoint: Endpoint });
export type Policy = { origin: string; quorum: number; nodes: Node[] };
export type NotePolicy = { keys: { name: string; id: string; type: number; key: Uint8Array }[]; quorum: unknown };
export type Note = { size: number; root: Uint8Array };
export type Entry = { kind: number; index: number; bytes: Uint8Array; proof: Uint8Array[]; content: Uint8Array; signatures?: Uint8Array[] };
// since is the index of the entry that brought the policy into force.
export type Members = { policy: Policy; since: number; note: Note; handovers: { before: NotePolicy }[]; recoveries: unknown[] };
// The Go function builtin.FlagTable writes these rules into rules.json.
export type FlagRule = Record<
  | "materials" | "metals" | "natures" | "stages" | "hs" | "not_hs" | "only_from" | "mined_in" | "party_countries" | "exported_from"
  | "processed_in" | "customs_origin" | "mines" | "producers" | "state_owned", string[]
> & {
  id: string; because: string; from: number; size_from: number; loose: boolean; jewelry: boolean;
  exempt: { not_in: string[]; before: number; levels: string[]; signed: boolean }[];
};

export const schema: { homes: Record<string, { countries: string[]; rules: FlagRule[]; producers: string[] }> };
export function listedCountries(part: Part): string[];
export function listedBusinesses(part: Part): { role: string; name: string }[];
export function sameNameMatcher(list: string[], stamped?: string[]): (name?: string) => boolean;
export function parseSummary(payload: Uint8Array): Summary;
export class Refusal extends Error {
  kind: string;
}
export const HANDOVER: number, RECOVERY: number, NEWEST_RULES: number, summariesMagic: string;
export function demandCosigned(note: Note, policy: NotePolicy, lacking: string, kind: string): Promise<unknown>;
export function demandFinal(note: Note, policy: NotePolicy): Promise<unknown>;
export function notePolicy(policy: Policy): NotePolicy;
export function parseNote(bytes: Uint8Array): Note;
export function parsePolicyFile(text: string): NotePolicy;
export function parseBundle(bytes: Uint8Array): { note: Uint8Array; entries: Entry[] };
export function consistent(older: Note, newer: Note, proof: Uint8Array[]): boolean;
export function included(entry: Uint8Array, index: number, proof: Uint8Array[], note: Note): boolean;
export function verifySummaries(bytes: Uint8Array, trust: { ledger: string }): Promise<{ members: Members; summaries: Summary[] }>;
export function verifyBundle(bytes: Uint8Array, trust: { ledger: string }): Promise<Members>;
