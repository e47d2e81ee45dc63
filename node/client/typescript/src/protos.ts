// Loads the definitions of the messages and of the services.
import { loadPackageDefinition } from "@grpc/grpc-js";
import { fromJSON, type MessageTypeDefinition } from "@grpc/proto-loader";

import type { ProtoGrpcType as Audit } from "../generated/audit.js";
import { definitions } from "../generated/definitions.js";
import type { ProtoGrpcType as Ledger } from "../generated/ledger.js";
import type { ProtoGrpcType as Summaries } from "../generated/summaries.js";

export type Field = { type: string; rule?: "repeated" };
export type MessageSchema = { fields: Record<string, Field>; oneofs?: Record<string, { oneof: string[] }> };
export type EnumSchema = { values: Record<string, number> };

const root = JSON.parse(definitions);
const protos = fromJSON(root, { longs: Number, enums: String, defaults: true });

/** The messages and enums of the package custody.v1, by name. */
export const schemas: Record<string, MessageSchema | EnumSchema | undefined> = root.nested.custody.nested.v1.nested;

export const services = (loadPackageDefinition(protos) as unknown as Audit & Ledger & Summaries).custody.v1;

export function messageType<Message extends object>(name: string) {
  return protos[name] as unknown as MessageTypeDefinition<Message, Message>;
}
