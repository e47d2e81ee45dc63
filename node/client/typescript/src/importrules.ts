// Judges a summary by the built-in import rules. It is the twin of StopsOf in the Go library, and a test holds it against that.
// Of screening, it needs only the verdict "flagged": that one rule hits in every way in which the record can be read.
import {
  type Concern, type Dates, type FlagRule, listedBusinesses, listedCountries, type Matter, type Origin, type Part, sameNameMatcher, schema,
  type Source, type Summary,
} from "../generated/verifier/index.js";

/** One origin of a part, as the record has it or as it was before an amendment. */
type Component = {
  matter: Matter;
  origin: Omit<Origin, keyof Source> & Source;
  countries: string[];
  /** The least that the largest stone can weigh. */
  micrograms: number;
  tariff: string | undefined;
  dates: Dates;
  isSet: boolean;
  isNatureOpen: boolean;
  isFormer: boolean;
};

export const IMPORT_RULE = "import-rule";

const isStone = ({ material }: Matter) => ["diamond", "gem", "pearl"].includes(material ?? "");
const allows = (list: string[], value = "") => list.length === 0 || list.includes(value);
const overlap = (list: string[], others: string[]) => list.some((value) => others.includes(value));
const areAllIn = (countries: string[], list: string[]) => countries.length > 0 && countries.every((code) => list.includes(code));
const countriesOf = (source: Source) => source.countries?.split(" ") ?? [];
const stop = (code: string, fields: Partial<Concern>): Concern => ({ code, rank: "stop", found: { countries: [] }, was: {}, ...fields });

/** Returns the stops that import rules put on goods, for a business in a country at a time. */
export function importStops(summary: Summary, country: string, nowMs: number): Concern[] {
  const home = Object.values(schema.homes).find(({ countries }) => countries.includes(country));
  const rules = home?.rules.filter(({ from }) => from <= nowMs) ?? [];
  const flags = summary.parts.flatMap((part) => {
    const concerns = summary.concerns.filter((concern) => !concern.part || concern.part === part.position);
    return part.origin.flatMap((origin) => {
      const makers = origin.alloying ? [] : makersOf(part, concerns);
      const flagging = (components: Component[]) => rules.filter((rule) => components.some((component) => {
        return covers(rule, component) && hits(rule, component, part, makers, home?.producers ?? []);
      }));
      const { present, former } = componentsOf(part, origin, concerns);
      // Setting a stone does not undo a banned import of it.
      const readings = [present, former, present.map(asLoose), former.map(asLoose)];
      return readings.map(flagging).find((found) => found.length > 0) ?? [];
    });
  });
  const ruleStops = [...new Set(flags)].map(({ id, because }) => stop(id, { ground: IMPORT_RULE, detail: because }));
  return [...summary.parts.flatMap(learnedStops), ...ruleStops];
}

/** Follows builtin.Warnings: in any country, goods stop if later news or a supplier's answer names what the rules list. */
function learnedStops(part: Part): Concern[] {
  const isAnswered = part.documents.some(({ kind }) => kind === "supplier_declaration");
  const learned = part.origin.flatMap(({ recorded, kind, disputed, countries, earlier, slips, late_countries: late }) => {
    const isLearned = Boolean(recorded.kind) || (kind === "unknown" && isAnswered);
    const alsoNamed = earlier.countries.filter((code) => !slips.countries.includes(code));
    return isLearned && !disputed ? [...late, ...countries, ...alsoNamed] : late;
  });
  const ofOwners = part.chains.flatMap(({ earlier }) => earlier.owners.map(({ country }) => country));
  const countries = listedCountries(part).filter((code) => learned.includes(code) || ofOwners.includes(code));
  const names = isAnswered ? listedBusinesses(part).map(({ name }) => name) : [];
  return [
    ...(countries.length > 0 ? [stop("country-listed", { found: { countries } })] : []),
    ...[...new Set(names)].map((name) => stop("country-listed", { ground: "name", detail: name })),
  ];
}

function componentsOf(part: Part, origin: Origin, concerns: Concern[]): { present: Component[]; former: Component[] } {
  const { set, tariff, dates } = part.screening;
  const doubtsNature = ({ rank, code, ground, found }: Concern) => {
    const isDisputed = ["dispute-open", "dispute-upheld"].includes(code) && ground === "nature";
    return (rank !== "note" || code === "downgraded") && (Boolean(found.nature) || isDisputed);
  };
  const present: Component = {
    matter: part.matter,
    origin: { ...origin, countries: origin.countries.join(" ") },
    countries: origin.kind === "unknown" ? [] : origin.countries,
    micrograms: largestStone(part, origin),
    tariff: tariff.code,
    dates,
    isSet: Boolean(set),
    isNatureOpen: origin.former.length === 0 && concerns.some(doubtsNature),
    isFormer: false,
  };
  const former = origin.former.filter(({ unlisted, partly }) => !unlisted && !partly).map((old): Component => ({
    matter: old.matter,
    origin: { ...old.origin, ...old.origin.source },
    countries: old.origin.source.kind === "unknown" ? [] : countriesOf(old.origin.source),
    micrograms: old.stone.low ?? 0,
    tariff: old.tariff.code,
    dates: old.dates,
    isSet: Boolean(old.on_bill || (set && !part.line && !part.unlisted)),
    isNatureOpen: false,
    isFormer: true,
  }));
  return { present: part.unlisted ? [] : [present], former };
}

const asLoose = (component: Component) => (isStone(component.matter) ? { ...component, isSet: false } : component);

/** Follows summary.LargestStone, for the lower end of its range. */
function largestStone({ matter, origin: origins }: Part, origin: Origin): number {
  const { form, mass = 0, count = 0 } = matter;
  if (!isStone(matter)) return 0;
  if (form === "single") return Math.max(mass, 1);
  if (matter.equal_pieces && count > 0) return Math.floor(mass / count);
  if (count === 0 || matter.count_basis === "estimated") return 1;
  const others = origins.filter((next, i) => i > 0 && !isSameComponent(origins[i - 1], next)).length;
  if (others === 0) return Math.ceil(mass / count);
  const shrinkage = Math.max(origins.reduce((sum, { micrograms = 0 }) => sum + micrograms, 0) - mass, 0);
  return count > others ? Math.floor(Math.max((origin.micrograms ?? 0) - shrinkage, 0) / (count - others)) : 1;
}

/** A component that a document has reported in part has several origins. */
function isSameComponent(one: Origin, other: Origin): boolean {
  const recorded = (origin: Origin) => JSON.stringify(origin.recorded.kind ? origin.recorded : origin.source);
  return Boolean(one.recorded.kind ?? other.recorded.kind) && recorded(one) === recorded(other);
}

/** Reports whether a rule is certainly about such goods. */
function covers(rule: FlagRule, { matter, origin, countries, micrograms, tariff = "", dates, isSet, isNatureOpen }: Component): boolean {
  const isOfKind = allows(rule.materials, matter.material) && allows(rule.metals, origin.metal) && allows(rule.stages, matter.stage);
  const isOfNature = rule.natures.length === 0 || (rule.natures.includes(matter.nature ?? "") && !isNatureOpen);
  const isOfTariff = allows(rule.hs, tariff) && !rule.not_hs.includes(tariff);
  const isFromThere = rule.only_from.length === 0 || areAllIn(countries, rule.only_from);
  const isOfSetting = isSet ? rule.jewelry : rule.loose;
  return isOfKind && isOfNature && isOfTariff && isFromThere && isOfSetting && micrograms >= rule.size_from && !mayBeExempt(rule, dates);
}

/** Goods may be exempt if documents place every lot behind them outside a country before the ban. */
function mayBeExempt({ exempt }: FlagRule, { lots, lots_omitted: areLotsOmitted }: Dates): boolean {
  return exempt.some(({ levels, signed, before, not_in: notIn }) => {
    const isLocated = ({ locations }: Dates["lots"][number]) => locations.some(({ level = "", issued = 0, recorded = 0, country = "" }) => {
      const at = signed ? issued : Math.max(issued, recorded);
      return levels.includes(level) && at > 0 && at < before && !notIn.includes(country);
    });
    return lots.length > 0 ? lots.every(isLocated) : Boolean(areLotsOmitted);
  });
}

/** Returns the stamps in the serials that a bar has, and in the numbers that amendments have taken from it. */
function makersOf(part: Part, concerns: Concern[]): string[] {
  const issuers = part.numbers.map(({ issuer }) => issuer);
  const changes = part.matter.material === "metal" && !part.line ? concerns.flatMap(({ changes = [] }) => changes) : [];
  const replaced = changes.flatMap(({ field, was }) => (field === "numbers" && was ? was.split("; ") : [])).map((number) => number.split(" ")[0]);
  const serials = part.numbers.filter(({ kind }) => kind === "bar_serial").map(({ issuer = "" }) => issuer);
  return [...serials, ...replaced.filter((issuer) => !issuers.includes(issuer))];
}

/** Reports whether the record certainly has a country or a name that a rule lists. */
function hits(rule: FlagRule, { origin, countries, isFormer }: Component, part: Part, makers: string[], allProducers: string[]): boolean {
  const { hands, voided, exported_from: exported, processed_in: processed, customs_origin: customs } = part.screening;
  const isOnRoute = overlap([...hands, ...voided], rule.party_countries) ||
    overlap([...exported.countries, ...part.route.imported_to], rule.exported_from) ||
    overlap(processed.countries, rule.processed_in) ||
    overlap(customs.countries, rule.customs_origin);

  const hasProducer = isFormer || !["recycled", "unknown"].includes(origin.kind ?? "unknown");
  const hasCountries = hasProducer && (isFormer || origin.kind !== "lab_grown");
  const origins = [...(hasCountries ? [countries] : []), ...origin.alternatives.map(countriesOf)];
  const isMinedThere = origins.some((possible) => areAllIn(possible, rule.mined_in));
  const isStateOwned = hasProducer && rule.state_owned.includes(origin.state_ownership ?? "");

  const sources = [origin, ...origin.alternatives];
  const producers = (hasProducer ? sources : origin.alternatives).map(({ producer }) => producer);
  const refiners = [...sources.flatMap(({ refiner, refiner_id: id }) => [refiner, id]), ...origin.refined_by, ...makers];
  const isNamed = sources.map(({ mine }) => mine).some(sameNameMatcher(rule.mines)) ||
    producers.some(sameNameMatcher(rule.producers)) ||
    refiners.some(sameNameMatcher(rule.producers, allProducers));
  return isOnRoute || isMinedThere || isStateOwned || isNamed;
}
