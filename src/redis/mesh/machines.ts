/**
 * Requests ("questions") and notifications from gateways to the other servers ("machines"), for commands such as
 * CLIENT LIST. They are sent as *items* (a kind, a name and a value) over the mesh, the direct pub/sub links between
 * all servers (protocol, M6). In a *full sync*, a server sends all its shared state to a peer.
 *
 *     ask ─► every machine that may have clients ─┬─ it answers
 *                                                 ├─ it is dead ───────────────────────────► it is skipped
 *                                                 └─ the time is over ─────────────────────► it is named as silent
 *
 * | item | name | value |
 * | --- | --- | --- |
 * | `clients` | | empty. Sent with each full sync: the sender takes part, and any earlier state about it is void |
 * | `joined` | | empty. The sender has a new participant, which needs the shared items of all others |
 * | `question` | a number | arguments, in RESP |
 * | `answer` | that number | the replies of its gateway and its slave that are not nil, in RESP |
 * | `part` | | the beginning of the next value, which is too long for one item |
 *
 * This file does not interpret questions or other items.
 */
import { addTo } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { isList, type Reply } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import { decodeReply } from '../resp/scanner.ts';
import { encodeReply } from '../resp/writer.ts';
import { type Item, itemOf, numberIn } from './frames.ts';
import type { Mesh } from './mesh.ts';

/** Long values are split into parts of this size, because a mesh link has the same argument limit as a client. */
const PART_BYTES = 1 << 20;

/**
 * The unsent bytes above which a machine gets no optional items, since the mesh drops a peer that is too far behind.
 */
const CONGESTED_BYTES = 32 << 20;

/** A reply below this size is sent even to a congested machine. */
const SHORT_BYTES = 1_024;

const UNKNOWN = 'the other machines';

/** The local handler of other servers' requests and notifications. */
export interface Participant {
  /** The items that bring a machine up to date if it may have missed some. */
  allShared(): readonly Item[];
  /** Answers another server's request by calling `then` once, possibly asynchronously. */
  answer(args: readonly Buffer[], machine: string, then: (reply: Reply) => void): void;
  heard(item: Item, machine: string): void;
  /** Items to or from this machine may have been lost. */
  lost(machine: string): void;
}

/** The slave of this process. It asks nothing, and also answers the requests of the gateway in its own process. */
export interface NodeParticipant extends Pick<Participant, 'allShared'> {
  /** Nil if the request is not for slaves. */
  replyTo(args: readonly Buffer[]): Reply;
  heard(item: Item): void;
}

export interface MeshRequest {
  readonly args: readonly Buffer[];
  readonly waitMs: number;
  /** Whether this reply settles the request, so that the remaining replies need not be awaited. */
  readonly isConclusive?: (reply: Reply) => boolean;
  /** Whether to skip servers that have not answered since an earlier request timed out. */
  readonly skipsLate?: boolean;
  /** Called with each reply as it arrives, before any later item from that machine. */
  readonly onReply?: (reply: Reply, machine: string) => void;
}

export interface MeshReplies {
  readonly replies: readonly Reply[];
  /** The display names of the machines that may be alive and have not answered. */
  readonly silent: readonly string[];
}

interface Open {
  readonly question: MeshRequest;
  readonly awaited: Set<string>;
  readonly replies: Reply[];
  readonly then: (outcome: MeshReplies) => void;
  readonly cancel: () => void;
}

export class Machines {
  /** How clients are told of a machine. They must not learn its name in the mesh, which admits servers. */
  displayNameOf = slaveIn;
  readonly #mesh: Mesh;
  readonly after: Clock['after'];
  #participant: Participant | undefined;
  #node: NodeParticipant | undefined;
  /** The machines that have sent a `clients` item, and have not been dropped. */
  readonly #known = new Set<string>();
  readonly #late = new Set<string>();
  readonly #parts = new Map<string, Buffer[]>();
  /** The pending requests, by number. Each blocks a client, so there are no more of them than clients. */
  readonly #open = new Map<number, Open>();
  #number = 0;

  constructor(mesh: Mesh, after: Clock['after']) {
    this.#mesh = mesh;
    this.after = after;
  }

  /** The items to send to a newly connected peer. */
  get items(): readonly Item[] {
    return this.#takesPart ? [itemOf('clients'), ...this.#allShared] : [];
  }

  get #allShared(): readonly Item[] {
    return [...(this.#participant?.allShared() ?? []), ...(this.#node?.allShared() ?? [])];
  }

  get #takesPart(): boolean {
    return this.#participant !== undefined || this.#node !== undefined;
  }

  /** Whether a request would be sent to any machine. */
  get areAny(): boolean {
    return this.#candidates.length > 0;
  }

  /** A gateway may open, or be replaced, after its process has met the others. */
  join(participant: Participant): void {
    this.#participant = participant;
    for (const item of [...this.items, itemOf('joined')]) this.#mesh.share(item);
  }

  /** To be called before this process meets another. */
  joinAsNode(node: NodeParticipant): void {
    this.#node = node;
  }

  /** Sends a request to all other servers. `then` is called once with the outcome, possibly synchronously. */
  ask(question: MeshRequest, then: (outcome: MeshReplies) => void): void {
    const replies = withoutNil([this.#node?.replyTo(question.args)]);
    if (replies.some((reply) => question.isConclusive?.(reply) === true))
      return then({ replies, silent: [] });
    if (!this.#mesh.hasList) return then({ replies, silent: [UNKNOWN] });
    const asked = this.#candidates.filter((name) => question.skipsLate !== true || !this.#late.has(name));
    if (asked.length === 0) return then({ replies, silent: [] });
    const number = (this.#number += 1);
    const cancel = this.after(question.waitMs, () => this.#giveUp(number));
    this.#open.set(number, { question, awaited: new Set(asked), replies, then, cancel });
    const item = { ...itemOf('question', `${number}`), value: encodeReply(question.args, 2) };
    for (const name of asked) if (!this.isCongested(name)) this.tell(name, item);
  }

  tell(machine: string, { kind, name, value }: Item): void {
    let at = 0;
    for (; value.length - at > PART_BYTES; at += PART_BYTES)
      this.#mesh.tell(machine, { kind: 'part', name: EMPTY, value: value.subarray(at, at + PART_BYTES) });
    this.#mesh.tell(machine, { kind, name, value: value.subarray(at) });
  }

  /** Sends an optional item to all machines, except those that are far behind. */
  tellAll(item: Item): void {
    for (const machine of this.#mesh.peers) if (!this.isCongested(machine)) this.tell(machine, item);
  }

  isCongested(machine: string): boolean {
    return this.#mesh.backlogOf(machine) > CONGESTED_BYTES;
  }

  heard(last: Item, machine: string): void {
    if (last.kind === 'clients') return this.#onGreeting(machine);
    if (!this.#takesPart) return;
    if (last.kind === 'part') return addTo(this.#parts, machine, last.value);
    if (last.kind === 'joined') return this.#onJoined(machine);
    const parts = this.#parts.get(machine);
    this.#parts.delete(machine);
    const item = parts === undefined ? last : { ...last, value: Buffer.concat([...parts, last.value]) };
    if (item.kind === 'question') this.#onQuestion(item, machine);
    else if (item.kind === 'answer') this.#onReply(item, machine);
    else {
      this.#participant?.heard(item, machine);
      this.#node?.heard(item);
    }
  }

  /** To be called when machines may have joined or left. */
  review(): void {
    const present = this.#mesh.peers;
    const candidates = this.#candidates;
    for (const name of this.#known) if (!present.includes(name)) this.#forget(name);
    for (const name of this.#late) if (!candidates.includes(name)) this.#late.delete(name);
    for (const [number, { awaited }] of this.#open) {
      for (const name of awaited) if (!candidates.includes(name)) awaited.delete(name);
      if (awaited.size === 0) this.#close(number);
    }
  }

  /** The servers to ask. Includes those whose initial sync is unfinished, since they may turn out to take part. */
  get #candidates(): readonly string[] {
    return this.#mesh.living.filter((name) => this.#known.has(name) || !this.#mesh.hasTableOf(name));
  }

  #onGreeting(machine: string): void {
    this.#forget(machine);
    this.#known.add(machine);
    this.#late.delete(machine);
  }

  #onJoined(machine: string): void {
    for (const item of this.#allShared) this.tell(machine, item);
  }

  #forget(machine: string): void {
    this.#parts.delete(machine);
    if (this.#known.delete(machine)) this.#participant?.lost(machine);
  }

  #onQuestion({ name, value }: Item, machine: string): void {
    const args = decodeReply(value);
    if (!isList(args) || !args.every((arg) => Buffer.isBuffer(arg))) return;
    const ofNode = this.#node?.replyTo(args);
    const answer = (reply: Reply): void => {
      const encoded = encodeReply(withoutNil([reply, ofNode]), 2);
      if (encoded.length < SHORT_BYTES || !this.isCongested(machine))
        this.tell(machine, { kind: 'answer', name, value: encoded });
    };
    if (this.#participant === undefined) answer(undefined);
    else this.#participant.answer(args, machine, answer);
  }

  #onReply({ name, value }: Item, machine: string): void {
    this.#late.delete(machine);
    const number = numberIn(name) ?? 0;
    const open = this.#open.get(number);
    if (open?.awaited.delete(machine) !== true) return;
    const replies = decodeReply(value);
    for (const reply of isList(replies) ? replies : []) {
      open.replies.push(reply);
      open.question.onReply?.(reply, machine);
      if (open.question.isConclusive?.(reply) === true) open.awaited.clear();
    }
    if (open.awaited.size === 0) this.#close(number);
  }

  #giveUp(number: number): void {
    for (const name of this.#open.get(number)?.awaited ?? []) this.#late.add(name);
    this.#close(number, true);
  }

  #close(number: number, isLate = false): void {
    const open = this.#open.get(number);
    if (open === undefined) return;
    this.#open.delete(number);
    if (!isLate) open.cancel();
    open.then({ replies: open.replies, silent: Array.from(open.awaited, this.displayNameOf) });
  }
}

const withoutNil = (replies: readonly Reply[]): Reply[] => replies.filter((reply) => reply !== undefined);

/** Extracts the slave's id from a mesh name, which also has the nonce of the slave's current run. */
export const slaveIn = (name: string): string => name.replace(/\/[^/]*$/, '');
