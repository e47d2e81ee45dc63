// Calls the ledger through whichever node answers, and keeps the list of nodes current.
import { setTimeout } from "node:timers/promises";

import { parseBundle, RECOVERY } from "../generated/verifier/index.js";
import { type Connection, connectTo, consistencyProofOf, membersProofOf } from "./connection.js";
import { classify, Fork, NotWitnessed, OutcomeUnknown, Temporary, Unreachable } from "./errors.js";
import { History, type Prover, shownBy } from "./history.js";
import { newLogin } from "./login.js";
import type { Signer } from "./signing.js";
import type { Verifier } from "./verifier.js";

export type Retries = {
  /** How long a call keeps trying after its first failure. The default is a minute. */
  patienceMs?: number;
  /** Is told of each failure that leads to another try. */
  onRetry?: (error: Temporary) => void;
};

const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 2_000; // unless a node asks for more
const MEMBERS_AGE_MS = 60_000; // bounds how long replaced keys are still believed

export class Nodes {
  readonly closing = new AbortController();
  private turn = 0;
  private current?: Promise<Connection>; // shared by the calls that run at the same time
  private membersReadAt = 0;
  private history = new History(0);

  constructor(private signer: Signer, private verifier: Verifier, private retries: Retries) {}

  /** Tries the nodes in turn until one gives a definite answer. When the patience ends, it throws the last error. */
  private async call<Answer>(ask: (node: Connection) => Promise<Answer>, patienceMs = this.retries.patienceMs ?? 60_000): Promise<Answer> {
    this.demandOpen();
    let giveUpAt: number | undefined;
    for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, LONGEST_PAUSE_MS)) {
      if (this.closing.signal.aborted) throw new Unreachable("the dealer was closed during the call");
      const connecting = (this.current ??= this.logInAtNextNode());
      try {
        const node = await connecting;
        if (Date.now() - this.membersReadAt > MEMBERS_AGE_MS) await this.readMembers(node);
        return await ask(node);
      } catch (thrown) {
        // If another call has closed the connection, gRPC throws a plain Error at the next request.
        const isShutDown = this.current !== connecting && thrown instanceof Error && thrown.constructor === Error && !("code" in thrown);
        const error = isShutDown ? new OutcomeUnknown(thrown.message) : classify(thrown);
        if (!(error instanceof Temporary)) {
          await connecting.catch(() => this.drop(connecting)); // the next call must not inherit a failure to connect
          throw error;
        }
        this.drop(connecting);
        giveUpAt ??= Date.now() + patienceMs;
        const wait = Math.max(error.retryAfterMs, pause * (0.5 + Math.random() / 2));
        if (Date.now() + wait > giveUpAt || this.closing.signal.aborted) throw error;
        this.retries.onRetry?.(error);
        await setTimeout(wait, undefined, { signal: this.closing.signal }).catch(() => undefined); // the loop notices a closing
      }
    }
  }

  /** Is call for a request that records nothing, and whose outcome therefore cannot be unknown. */
  read<Answer>(ask: (node: Connection) => Promise<Answer>, patienceMs?: number): Promise<Answer> {
    return this.call(ask, patienceMs).catch((error: unknown) => {
      throw error instanceof OutcomeUnknown ? new Unreachable(error.message, error.retryAfterMs) : error;
    });
  }

  /** Is call for a request that records events. After any try, the events may be recorded. */
  write<Answer>(ask: (node: Connection) => Promise<Answer>): Promise<Answer> {
    return this.call(ask).catch((error: unknown) => {
      const isUnknown = error instanceof Temporary && !(error instanceof NotWitnessed);
      throw isUnknown ? new OutcomeUnknown(error.message, error.retryAfterMs) : error;
    });
  }

  async readMembers(node: Connection) {
    const proof = await membersProofOf(node);
    await this.verifier.learn(proof);
    if (!this.verifier.nodes.some(({ id }) => id === node.nodeId)) throw new Unreachable(`${node.nodeId} has left the ledger`);
    const { note, entries } = parseBundle(proof);
    if (entries.filter(({ kind }) => kind === RECOVERY).length < this.verifier.recoveries) throw new Unreachable(`${node.nodeId} is behind`);
    await this.compare(node, note);
    this.membersReadAt = Date.now();
  }

  /** Throws Fork if a verified checkpoint of a node provably contradicts the newest one so far. */
  async checkFork(node: Connection, note: Uint8Array) {
    const { recoveries } = this.verifier;
    try {
      await this.compare(node, note);
    } catch (error) {
      if (!(error instanceof Fork)) throw error;
      // A recovery may have dropped the known checkpoint. Learning of the recovery resets the memory.
      await this.verifier.learn(await membersProofOf(node));
      if (this.verifier.recoveries === recoveries) throw error;
      await this.compare(node, note);
    }
  }

  private compare(node: Connection, note: Uint8Array): Promise<void> {
    if (this.history.recoveries < this.verifier.recoveries) this.history = new History(this.verifier.recoveries);
    const prove: Prover = async (nodeId, from, to) => {
      if (nodeId === node.nodeId) return consistencyProofOf(node, from, to);
      const member = this.verifier.nodes.find(({ id }) => id === nodeId);
      if (!member) throw new Unreachable(`${nodeId} has left the ledger`);
      const other = await connectTo(member, await newLogin(this.signer));
      return consistencyProofOf(other, from, to).finally(() => other.ledger.close());
    };
    return this.history.add(shownBy(node.nodeId, note), prove);
  }

  demandOpen() {
    if (this.closing.signal.aborted) throw new Error("the dealer is closed; open a new one");
  }

  close() {
    this.closing.abort();
    if (this.current) this.drop(this.current);
  }

  private async logInAtNextNode(): Promise<Connection> {
    const { nodes } = this.verifier;
    this.membersReadAt = 0;
    return connectTo(nodes[this.turn++ % nodes.length], await newLogin(this.signer));
  }

  private drop(connecting: Promise<Connection>) {
    if (this.current !== connecting) return;
    this.current = undefined;
    connecting.then((node) => node.ledger.close(), () => undefined);
  }
}
