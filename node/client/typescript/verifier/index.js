// What the package uses of the check page's verifier.
export { Refusal } from "./bytes.js";
export { demandCosigned, demandFinal, notePolicy, parseNote, parsePolicyFile } from "./checkpoint.js";
export { HANDOVER, RECOVERY, parseBundle } from "./format.js";
export { NEWEST_RULES } from "./handover.js";
export { listedBusinesses, listedCountries } from "./listed.js";
export { consistent, included } from "./merkle.js";
export { sameNameMatcher } from "./names.js";
export { schema } from "./schema.js";
export { parseSummary, summariesMagic, verifySummaries } from "./summary.js";
export { verifyBundle } from "./verify.js";
