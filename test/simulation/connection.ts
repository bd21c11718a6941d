/**
 * A client's connection to a slave, with the slave's own order of answers: they leave as their commands came.
 *
 *     commands ──► in order, some time later ──► the slave ──► answers, in order ──► some time later
 *
 * Broken, whatever is under way in either direction is lost, and both ends hear of it. Each answer is shown to
 * whoever judges it in the moment that the server gives it, which may be before it can leave.
 */
import type { Reply } from '../../src/common/reply.ts';
import type { Ticket } from '../../src/redis/protocol/answer-queue.ts';
import { decodeReply } from '../../src/redis/protocol/scanner.ts';
import type { DeskConnection } from '../../src/redis/session/front-desk.ts';
import type { World } from './world.ts';

interface Owed {
  isKnown: boolean;
  reply: Reply;
}

const nothing = (): void => undefined;

export class Connection implements DeskConnection {
  readonly id: number;
  readOnly = false;
  database = 0;
  isOpen = true;
  protocol: 2 | 3 = 2;
  lastCommand = '';
  commandCount = 0;
  subscriptions = 0;
  muted = 0;
  name = '';
  libName = '';
  libVersion = '';
  readonly remoteAddress = '';
  readonly localAddress = '';
  readonly openedAtMs = 0;
  readonly lastActiveAtMs = 0;
  readonly inputBytes = 0;
  readonly outputBytes = 0;
  readonly isForReads = false;
  readonly isClosing = false;
  user: DeskConnection['user'];
  readonly isFromServer = true;
  /** How many commands were answered, or will be. */
  nextAnswer = 0;
  // In this world no client subscribes, quits or pauses others. Clients that wait send nothing more.
  readonly pushFirst = nothing;
  readonly replyRaw = nothing;
  readonly holdBack = nothing;
  keptBytes = 0;
  readonly closeAfterReplies = nothing;
  readonly closeAfterThis = nothing;
  /** What was taken out of the bytes is in hand already. */
  readonly accept = nothing;
  /** Hands over the command once more that its server has held back, if there is one. */
  again: (() => void) | undefined;
  /** The command that its server has in hand, and who is shown the answer to it. */
  inHand: readonly Buffer[] = [];
  answered: (args: readonly Buffer[], reply: Reply, cameAt: number, isRaw?: boolean) => void = () =>
    undefined;
  /** Its server has closed it, and the other end hears so. */
  ended: () => void = () => undefined;
  /** A server that stands still for a moment gives its answers when that is over. */
  leavesAt: () => number = () => 0;
  /** Whether what is sent now gets there; what once did not holds up everything behind it. */
  reaches: (isAnswer: boolean) => boolean = () => true;
  readonly #world: World;
  readonly #heard: (reply: Reply) => void;
  readonly #owed: Owed[] = [];
  readonly #arrivals: [number, number] = [0, 0];
  readonly #stuck: [boolean, boolean] = [false, false];

  /** `id`: its server gives it to no other connection. */
  constructor(id: number, world: World, heard: (reply: Reply) => void) {
    this.id = id;
    this.#world = world;
    this.#heard = heard;
  }

  get isStuck(): boolean {
    return this.#stuck.includes(true);
  }

  /** Whether everything that was asked so far is answered. */
  get isCaughtUp(): boolean {
    return this.#owed.length === 0;
  }

  letGo(): void {
    const { again } = this;
    this.again = undefined;
    if (this.isOpen) again?.();
  }

  /** What nobody has asked for is on its way at once. */
  push(bytes: Buffer): void {
    this.#later(1, () => this.#heard(decodeReply(bytes)));
  }

  reply(reply: Reply): void {
    this.nextAnswer += 1;
    this.answered(this.inHand, reply, this.#world.now);
    this.#owed.push({ isKnown: true, reply });
    this.#flush();
  }

  defer(): Ticket {
    const owed: Owed = { isKnown: false, reply: undefined };
    const { inHand } = this;
    const cameAt = this.#world.now;
    this.nextAnswer += 1;
    this.#owed.push(owed);
    const answer = (reply: Reply, isRaw = false): void => {
      this.answered(inHand, reply, cameAt, isRaw);
      owed.isKnown = true;
      owed.reply = reply;
      this.#flush();
    };
    return { answer, answerRaw: (raw) => answer(decodeReply(raw), true) };
  }

  /** Brings something to the slave, behind what was brought before. */
  carry(arrive: () => void): void {
    this.#later(0, arrive);
  }

  #flush(): void {
    while (this.#owed[0]?.isKnown === true) {
      const { reply } = this.#owed.shift() ?? { reply: undefined };
      this.#later(1, () => {
        this.#heard(reply);
      });
    }
  }

  #later(direction: 0 | 1, happen: () => void): void {
    const from = direction === 1 ? Math.max(this.#world.now, this.leavesAt()) : this.#world.now;
    const due = from + this.#world.between(1, 20) / 10;
    const arrival = Math.max(this.#arrivals[direction], due);
    this.#arrivals[direction] = arrival;
    this.#world.at(arrival, () => {
      if (!this.isOpen) return;
      this.#stuck[direction] ||= !this.reaches(direction === 1);
      if (!this.#stuck[direction]) happen();
    });
  }
}
