// Reads summaries as JSON from the standard input, and prints the codes of the stops that import rules put on each.
// TestTypeScriptStopsWhatGoStops runs it.
import { json } from "node:stream/consumers";

import { parseSummary } from "../generated/verifier/index.js";
import { importStops } from "../src/importrules.js";

for (const { payload, country, nowMs } of (await json(process.stdin)) as { payload: string; country: string; nowMs: number }[]) {
  const stops = importStops(parseSummary(Buffer.from(payload, "base64")), country, nowMs);
  console.log([...new Set(stops.map(({ code }) => code))].sort().join(" "));
}
