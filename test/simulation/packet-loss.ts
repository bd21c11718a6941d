/**
 * A machine whose network loses some packets. A datagram is gone then. TCP sends a lost packet again after 200 ms, after twice
 * as long each further time, and everything behind it waits.
 *
 * What the processes of that machine say to each other is not concerned.
 */
import type { World } from './world.ts';

const FIRST_RETRANSMISSION_MS = 200;

export interface Loss {
  /** The names of its processes. */
  readonly places: readonly string[];
  readonly direction: 'in' | 'out' | 'both';
  readonly until: number;
  /** Of all packets. */
  readonly percent?: number;
  /** Larger packets are all lost. */
  readonly bytesMax?: number;
  readonly isOfDatagrams?: boolean;
}

export interface Frame {
  readonly bytes: () => number;
  /** When the frame before it on its connection arrives. */
  readonly behind: number;
}

export const bytesIn = (parts: readonly Buffer[]): number =>
  parts.reduce((sum, { length }) => sum + length, 0);

export class PacketLoss {
  readonly #world: World;
  readonly #loss: Loss;

  constructor(world: World, loss: Loss) {
    this.#world = world;
    this.#loss = loss;
  }

  losesDatagram(from: string, to: string): boolean {
    const { isOfDatagrams = false, percent = 0 } = this.#loss;
    return this.#concerns(from, to) && (isOfDatagrams || this.#world.chance(percent));
  }

  /** How much later than usual a frame on a connection arrives. */
  delayOf(from: string, to: string, { bytes, behind }: Frame): number {
    if (!this.#concerns(from, to)) return 0;
    const { now } = this.#world;
    const { until, percent = 0, bytesMax } = this.#loss;
    const isTooLarge = bytesMax !== undefined && bytes() > bytesMax;
    // It goes with the packet that is sent again.
    if (!isTooLarge && behind > now + FIRST_RETRANSMISSION_MS / 10) return 0;
    let delayMs = 0;
    while (now + delayMs < until && (isTooLarge || this.#world.chance(percent)))
      delayMs = 2 * delayMs + FIRST_RETRANSMISSION_MS;
    return delayMs;
  }

  #concerns(from: string, to: string): boolean {
    const { places, direction, until } = this.#loss;
    const [isOut, isIn] = [places.includes(from), places.includes(to)];
    return this.#world.now < until && isOut !== isIn && direction !== (isOut ? 'in' : 'out');
  }
}
