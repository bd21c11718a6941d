/**
 * Stands before the gateway's state machine, and holds writes back so that they reach the slaves in waves (`common/wave.ts`).
 *
 * Invariant: a client's inputs reach the machine in the order in which they came.
 */
import { Wave, WAVE_WRITES_MAX, type WaveOptions, Writer } from '../../common/wave.ts';
import { isWrite } from '../route.ts';
import type { GatewayHost } from './gateway-host.ts';

type Input = Parameters<GatewayHost['feed']>[0];

export class HeldWrites {
  readonly #host: Pick<GatewayHost, 'feed'>;
  readonly #clock: WaveOptions['clock'];
  readonly #wave: Wave;
  /** The clients that have written, by connection id. */
  readonly #writers = new Map<number, Writer>();
  #held: Input[] = [];
  #heldWrites = 0;
  #isReleasing = false;

  constructor(host: Pick<GatewayHost, 'feed'>, options: WaveOptions) {
    this.#host = host;
    this.#clock = options.clock;
    this.#wave = new Wave(options, () => this.release());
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

  /** The answer to a probe must not overtake the UNBLOCK of a client that has left. */
  #tell(input: Input): void {
    this.#held.push(input);
    this.release();
  }

  /** A write whose client is outside the wave goes at once, and takes the others along: the slaves commit anyway. */
  #onWrites(input: Input & { readonly kind: 'commands' }): void {
    const now = this.#clock.now();
    const writer = this.#writerOf(input.client);
    let mayWait = true;
    for (const command of input.commands)
      if (!isWrite(command) || !this.#wave.arrive(writer, now)) mayWait = false;
    this.#held.push(input);
    this.#heldWrites += input.commands.length;
    if (!mayWait || this.#heldWrites >= WAVE_WRITES_MAX || !this.#wave.mustWait(now)) this.release();
  }

  #writerOf(client: number): Writer {
    const known = this.#writers.get(client);
    if (known !== undefined) return known;
    const writer = new Writer();
    this.#writers.set(client, writer);
    return writer;
  }

  /** To be called when the machine has answered a write. */
  answered(client: number): void {
    const writer = this.#writers.get(client);
    if (writer !== undefined) this.#wave.answered(writer, this.#clock.now());
  }

  /** Feeds everything that is held. A refusal may bring its client's next input at once, which then goes behind the others. */
  release(): void {
    if (this.#isReleasing) return;
    this.#isReleasing = true;
    for (const input of this.#held) this.#host.feed(input);
    this.#isReleasing = false;
    this.#held = [];
    this.#heldWrites = 0;
    this.#wave.release();
  }
}
