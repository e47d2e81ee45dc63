// Loads the definitions of the messages and of the services.
import { fileURLToPath } from "node:url";

import { loadPackageDefinition } from "@grpc/grpc-js";
import { loadSync, type MessageTypeDefinition } from "@grpc/proto-loader";

import type { ProtoGrpcType as Audit } from "../generated/audit.js";
import type { ProtoGrpcType as Ledger } from "../generated/ledger.js";
import type { ProtoGrpcType as Summaries } from "../generated/summaries.js";

const protos = loadSync(["custody/v1/ledger.proto", "custody/v1/audit.proto", "custody/v1/summaries.proto", "details.proto"], {
  includeDirs: [fileURLToPath(new URL("../../proto", import.meta.url))], // from generated/js/src
  longs: Number,
  enums: String,
  defaults: true,
});

export const services = (loadPackageDefinition(protos) as unknown as Audit & Ledger & Summaries).custody.v1;

export function messageType<Message extends object>(name: string) {
  return protos[name] as unknown as MessageTypeDefinition<Message, Message>;
}
