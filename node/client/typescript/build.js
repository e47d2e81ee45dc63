// Fills the folder generated with what the package takes from the rest of the repository: the .proto files and the
// check page's verifier. The modules in the folder verifier take the place of the page's modules of the same name.
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import process from "node:process";

const PAGE = "../../../ledger/report/check/js";

fs.rmSync("generated", { recursive: true, force: true });
fs.cpSync("../../../proto/custody", "generated/proto/custody", { recursive: true, filter: (path) => !path.endsWith(".go") });
fs.cpSync("../../../scripts/first/details.proto", "generated/proto/details.proto");
fs.cpSync("../../../LICENSE", "generated/LICENSE");
fs.cpSync("verifier", "generated/verifier", { recursive: true });
fs.cpSync(`${PAGE}/summarytypes.d.ts`, "generated/verifier/summarytypes.d.ts");
fs.writeFileSync("generated/verifier/schema.js", execFileSync(process.env.GO || "go", ["run", "./schema"]));
copyImportsOf("index.js");

/** @param {string} name A module in generated/verifier. */
function copyImportsOf(name) {
  const source = fs.readFileSync(`generated/verifier/${name}`, "utf8");
  for (const [, imported] of source.matchAll(/^(?:import|export) .* from ['"]\.\/(.+)['"];/gm)) {
    if (fs.existsSync(`generated/verifier/${imported}`)) continue;
    fs.cpSync(`${PAGE}/${imported}`, `generated/verifier/${imported}`);
    copyImportsOf(imported);
  }
}
