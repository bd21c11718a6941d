/**
 * Delays writes briefly before the gateway's state machine, so that they reach the slaves in groups
 * (`common/commit-group.ts`) that share a commit.
 *
 * Invariant: each client's inputs reach the state machine in their original order.
 */
import { CommitGroup, type CommitGroupOptions, GroupWriter } from '../../common/commit-group.ts';
import { isWrite } from '../routing.ts';
import type { GatewayHost } from './gateway-host.ts';

type Input = Parameters<GatewayHost['feed']>[0];

/** A group with this many writes is released at once, since each slave's part is worth a commit of its own. */
const GROUP_WRITES_MAX = 400;

export class HeldWrites {
  readonly #host: Pick<GatewayHost, 'feed'>;
  readonly #clock: CommitGroupOptions['clock'];
  readonly #group: CommitGroup;
  /** The clients that have written, by connection id. */
  readonly #writers = new Map<number, GroupWriter>();
  #held: Input[] = [];
  #heldWrites = 0;
  #isReleasing = false;

  constructor(host: Pick<GatewayHost, 'feed'>, options: CommitGroupOptions) {
    this.#host = host;
    this.#clock = options.clock;
    this.#group = new CommitGroup(options, () => this.release());
  }

  feed(input: Input): void {
    if (input.kind === 'commands' && input.commands.some(isWrite)) return this.#onWrites(input);
    if (input.kind === 'tell') return this.#tell(input);
    const isBehind =
      this.#isReleasing || (this.#held.length > 0 && this.#writers.get(input.client)?.isHeld === true);
    if (input.kind === 'client-closed' && input.isStillReading !== true) this.#writers.delete(input.client);
    if (!isBehind) return this.#host.feed(input);
    this.#held.push(input);
    this.release();
  }

  /**
   * Sends a control message for a slave after all held inputs. Otherwise the gateway's reply to a liveness probe could
   * overtake the UNBLOCK that cancels a disconnected client's blocking command, and the slave could pop an element for
   * that client.
   */
  #tell(input: Input): void {
    this.#held.push(input);
    this.release();
  }

  /**
   * Holds the writes, or sends them. A write from a client that is not part of the current group is sent at once. All
   * held writes go with it, since the slaves must commit anyway.
   */
  #onWrites(input: Input & { readonly kind: 'commands' }): void {
    const now = this.#clock.now();
    const writer = this.#writerOf(input.client);
    let mayWait = true;
    for (const command of input.commands)
      if (!isWrite(command) || !this.#group.arrive(writer, now)) mayWait = false;
    this.#held.push(input);
    this.#heldWrites += input.commands.length;
    if (!mayWait || this.#heldWrites >= GROUP_WRITES_MAX || !this.#group.mustWait(now)) this.release();
  }

  #writerOf(client: number): GroupWriter {
    const known = this.#writers.get(client);
    if (known !== undefined) return known;
    const writer = new GroupWriter();
    this.#writers.set(client, writer);
    return writer;
  }

  /** Call this when the state machine has answered a write. */
  answered(client: number): void {
    const writer = this.#writers.get(client);
    if (writer !== undefined) this.#group.answered(writer, this.#clock.now());
  }

  /**
   * Passes all held inputs to the state machine. Inputs that arrive during this call, for example because a write is
   * refused at once, are passed on after them.
   */
  release(): void {
    if (this.#isReleasing) return;
    this.#isReleasing = true;
    for (const input of this.#held) this.#host.feed(input);
    this.#isReleasing = false;
    this.#held = [];
    this.#heldWrites = 0;
    this.#group.release();
  }
}
