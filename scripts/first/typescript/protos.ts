// Loads the definitions of the messages and of the service.
import { fileURLToPath } from "node:url";

import { loadPackageDefinition } from "@grpc/grpc-js";
import { loadSync, type MessageTypeDefinition } from "@grpc/proto-loader";

import type { ProtoGrpcType } from "./generated/ledger.js";

const protos = loadSync(["custody/v1/ledger.proto", "details.proto"], {
  // The paths lead from generated/js to proto and to scripts/first.
  includeDirs: ["../../../../../proto", "../../.."].map((path) => fileURLToPath(new URL(path, import.meta.url))),
  longs: Number,
  enums: String,
  defaults: true,
});

export const { LedgerService } = (loadPackageDefinition(protos) as unknown as ProtoGrpcType).custody.v1;

export function messageType<Message extends object>(name: string) {
  return protos[name] as unknown as MessageTypeDefinition<Message, Message>;
}
