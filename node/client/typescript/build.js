// Fills the folder generated with what the package takes from the rest of the repository: the .proto files, their
// types and the check page's verifier. The modules in the folder verifier replace the page's modules of the same name.
import { execSync } from "node:child_process";
import fs from "node:fs";

import protobuf from "protobufjs";

const PAGE = "../../web/check/js";
const SERVICES = ["custody/v1/ledger.proto", "custody/v1/audit.proto", "custody/v1/summaries.proto", "details.proto"];

fs.rmSync("generated", { recursive: true, force: true });
fs.cpSync("../../../proto/custody", "generated/proto/custody", { recursive: true, filter: (path) => !path.endsWith(".go") });
fs.cpSync("../../../scripts/first/details.proto", "generated/proto/details.proto");
fs.cpSync("../../../LICENSE", "generated/LICENSE");

// The definitions are a module, so that a bundler takes them along.
const definitions = JSON.stringify(loadProtos(SERVICES, { keepCase: false }).toJSON());
fs.writeFileSync("generated/definitions.ts", `export const definitions: string = ${JSON.stringify(definitions)};\n`);

const TYPE_OPTIONS = "--grpcLib=@grpc/grpc-js --longs=Number --enums=String --defaults --importFileExtension=.js --includeComments";
execSync(`proto-loader-gen-types ${TYPE_OPTIONS} -I generated/proto -O generated ${SERVICES.join(" ")}`, { stdio: "inherit" });
for (const file of fs.globSync("generated/custody/v1/*.ts")) fs.writeFileSync(file, withExactInputs(fs.readFileSync(file, "utf8")));

fs.cpSync("verifier", "generated/verifier", { recursive: true });
fs.cpSync(`${PAGE}/summarytypes.d.ts`, "generated/verifier/summarytypes.d.ts");
fs.writeFileSync("generated/verifier/schema.js", `export const schema = ${JSON.stringify(verifierSchema())};\n`);
copyImportsOf("index.js");
fs.cpSync("generated/verifier", "generated/js/generated/verifier", { recursive: true }); // tsc compiles only TypeScript

/** @type {(files: string[], options: protobuf.IParseOptions) => protobuf.Root} */
function loadProtos(files, options) {
  const root = new protobuf.Root();
  root.resolvePath = (_, file) => `generated/proto/${file}`;
  return root.loadSync(files, options).resolveAll().root;
}

/** @param {string} source Generated types. Their inputs are those of protobuf.js, and become those of src/exact.ts. */
function withExactInputs(source) {
  return source.replace(/^export interface (?!\w+__Output|\w+Client|\w+Handlers|\w+Definition)\w+ \{$[^]*?^\}/gm, (input) => input
    .replace(/\?: \(number( \| string \| Long)?\)/g, "?: (number | bigint | string)")
    .replaceAll("?: (Buffer | Uint8Array | string)", "?: (Uint8Array)")
    .replace(/^( {2}'\w+'\?: \(.*\)(?:\[\])?);$/gm, "$1 | null;"));
}

/** @param {string} name A module in generated/verifier. */
function copyImportsOf(name) {
  const source = fs.readFileSync(`generated/verifier/${name}`, "utf8");
  const [lacking] = /\bschema\.(?!js\b|bodies\b|messages\b|enums\b|listed\b|concerns\.(?:role_words|placeholders)\b)\w+/.exec(source) ?? [];
  if (lacking) throw new Error(`${name} uses ${lacking}, which verifierSchema does not provide`);
  for (const [, imported] of source.matchAll(/^(?:import|export) .* from ['"]\.\/(.+)['"];/gm)) {
    if (fs.existsSync(`generated/verifier/${imported}`)) continue;
    fs.cpSync(`${PAGE}/${imported}`, `generated/verifier/${imported}`);
    copyImportsOf(imported);
  }
}

/** Returns the part of the page's module schema.js that the package needs. The page gets it from schemaModule in Go. */
function verifierSchema() {
  const root = loadProtos(["custody/v1/event.proto", "custody/summary/v1/summary.proto"], { keepCase: true });
  /** @type {Record<string, object>} */
  const messages = {};
  /** @type {Record<string, object>} */
  const enums = {};

  /** @type {(type: protobuf.Type | protobuf.Enum) => string} Adds a type and all that it uses, and returns its name. */
  function add(type) {
    if (type instanceof protobuf.Enum) {
      // MODE_MEMO_TO_SALE becomes memo_to_sale.
      const [[zero], ...values] = Object.entries(type.values);
      const prefix = zero.replace(/UNSPECIFIED$/, "");
      enums[type.name] = Object.fromEntries(values.map(([name, number]) => [number, name.replace(prefix, "").toLowerCase()]));
    } else if (!messages[type.name]) {
      /** @type {Record<number, object>} */
      const fields = (messages[type.name] = {});
      for (const { id, name, type: scalar, resolvedType, repeated } of type.fieldsArray) {
        fields[id] = { name, type: resolvedType ? add(resolvedType) : scalar, list: repeated || undefined };
      }
    }
    return type.name;
  }

  for (const name of ["custody.v1.Event", "custody.v1.Motion", "custody.summary.v1.Summary"]) add(root.lookupType(name));
  const rules = JSON.parse(fs.readFileSync("rules.json", "utf8")); // which a test of ledger/screen/builtin writes
  return { bodies: root.lookupType("custody.v1.Event").oneofs.body.oneof, messages, enums, ...rules };
}
