// Calls the ledger through whichever node of the genesis answers.
import { setTimeout } from "node:timers/promises";

import { type ServiceError, status } from "@grpc/grpc-js";

import { answerOf, connectTo, METADATA } from "./connection.js";
import { classify, OutcomeUnknown, Unreachable, WrongProof } from "./errors.js";
import type { AppendResponse__Output } from "./generated/custody/v1/AppendResponse.js";
import type { ItemView__Output } from "./generated/custody/v1/ItemView.js";
import type { LedgerServiceClient } from "./generated/custody/v1/LedgerService.js";
import type { ListItemsResponse__Output } from "./generated/custody/v1/ListItemsResponse.js";
import { newLogin } from "./login.js";
import { type Genesis, verifyReceipt } from "./receipt.js";
import type { SignedEvent, Signer } from "./signing.js";

const CALL_MS = 5_000;
const WATCH_MS = 60_000; // keeps a node that has gone silent from hiding new offers for long
const RETRY_MS = 200;

const within = (ms: number) => ({ deadline: Date.now() + ms });

// Each method tries until the ledger gives a definite answer, and throws Refused if that answer is no.
export class Nodes {
  private turn = 0;
  private client?: LedgerServiceClient;

  constructor(private genesis: Genesis, private signer: Signer) {}

  // Resolves to the index and the verified proof of the event's final entry, or throws WrongProof.
  async append(event: SignedEvent): Promise<{ index: bigint; proof: string }> {
    const proof = await this.retry(async (node) => {
      const request = { event, wait: "WAIT_FINAL" } as const;
      const answer = await answerOf<AppendResponse__Output>((done) => node.append(request, METADATA, within(CALL_MS), done));
      if (!answer.proof) throw new OutcomeUnknown("the event is not final yet");
      return answer.proof;
    });
    try {
      return { index: verifyReceipt(this.genesis, event, proof), proof };
    } catch (error) {
      throw new WrongProof(`wrong proof: ${(error as Error).message}; tell your association, and show it this:\n${proof}`);
    }
  }

  // Resolves to the items that are offered to us. An offer that the list lacks has an index of size or more.
  listOffered(): Promise<{ items: ItemView__Output[]; size: number }> {
    return this.retry(async (node) => {
      const pages: ListItemsResponse__Output[] = [];
      let pageToken: Buffer | undefined;
      do {
        const request = { offeredTo: this.signer.party, pageToken };
        pages.push(await answerOf((done) => node.listItems(request, METADATA, within(CALL_MS), done)));
        pageToken = pages.at(-1)?.nextPageToken;
      } while (pageToken?.length);
      return { items: pages.flatMap((page) => page.items), size: pages[0].readAt?.size ?? 0 };
    });
  }

  // Resolves when an entry from the index on concerns us, or after WATCH_MS.
  awaitEntry(fromIndex: number): Promise<void> {
    return this.retry((node) => {
      const stream = node.watch({ fromIndex, concerningMe: true }, METADATA, within(WATCH_MS));
      return new Promise<void>((resolve, reject) => {
        stream.on("data", () => resolve());
        stream.on("error", (error: ServiceError) => (error.code === status.DEADLINE_EXCEEDED ? resolve() : reject(error)));
        stream.on("end", resolve);
      }).finally(() => stream.cancel());
    });
  }

  close() {
    this.client?.close();
    this.client = undefined;
  }

  private async retry<Answer>(call: (node: LedgerServiceClient) => Promise<Answer>): Promise<Answer> {
    for (;;) {
      try {
        this.client ??= await this.logInAtNextNode();
        return await call(this.client);
      } catch (thrown) {
        const error = classify(thrown);
        if (error instanceof OutcomeUnknown) console.error(`outcome unknown, trying again: ${error.message}`);
        else if (error instanceof Unreachable) console.error(`not reachable, trying again: ${error.message}`);
        else throw error;
      }
      this.close();
      await setTimeout(RETRY_MS);
    }
  }

  private async logInAtNextNode(): Promise<LedgerServiceClient> {
    const node = this.genesis.nodes[this.turn++ % this.genesis.nodes.length];
    const client = await connectTo(node, await newLogin(this.signer)).catch((error: Error) => {
      throw new Unreachable(error.message);
    });
    if (!client) throw new Unreachable(`${node.id} does not answer`);
    return client;
  }
}
