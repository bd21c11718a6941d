/** A slave's commands on a machine without sockets or disks, and one client of them. */
import { SlaveCommands } from '../../../src/slave/serving/dispatch/slave-commands.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { after, type Instant, instant, stamp } from '../../../src/common/time.ts';
import { DispatcherClient } from './dispatcher-client.ts';
import { dispatcherOptionsOf } from './dispatcher-options.ts';
import { HandClock } from './hand-clock.ts';
import {
  cluster,
  configuration,
  SETTINGS,
  type SlaveBench,
  type Take,
  WALL_AT_START,
} from './slave-bench.ts';

/** It belongs to the other partition, which this slave does not own. */
export const ELSEWHERE = 'a';

/** A slave that owns one of two partitions, and a client of it. */
export class ServingScene {
  readonly bench: SlaveBench;
  /** The other members of its partition. */
  readonly others: readonly SlaveBench[];
  readonly slave: SlaveCommands;
  readonly client: DispatcherClient;
  isAwake = true;
  /** How far the clock moves each time that it is read. */
  lookMs = 0;
  readonly #turns: (() => void)[] = [];

  constructor(members = 'a', settings = SETTINGS) {
    const benches = cluster(configuration(3, members), { settings }, members) as [
      SlaveBench,
      ...SlaveBench[],
    ];
    [this.bench, ...this.others] = benches;
    const { bench } = this;
    const host = {
      state: bench.state,
      feed: (input: Parameters<SlaveBench['feed']>[0]) => void bench.feed(input),
      feedSoon: (take: Take) => this.#turns.push(bench.feeding(take)),
      now: () => this.#look(),
      wall: () => stamp(WALL_AT_START + bench.now),
      isAwake: () => this.isAwake,
      atTurnEnd: (then: () => void) => this.#turns.push(then),
    };
    const options = { allowFlush: true, isAlone: () => false };
    this.slave = new SlaveCommands(host, { ...dispatcherOptionsOf(new HandClock()), ...options });
    this.client = new DispatcherClient(this.slave.dispatcher);
  }

  #look(): Instant {
    this.bench.now = after(instant(this.bench.now), this.lookMs);
    return instant(this.bench.now);
  }

  /** Runs the callbacks that wait for the end of the turn, and returns their number. Nothing becomes durable. */
  endTurn(): number {
    const ending = this.#turns.splice(0);
    for (const then of ending) then();
    return ending.length;
  }

  say(...lines: readonly string[]): readonly string[] {
    const heard = [...this.client.say(...lines)];
    for (let isBusy = true; isBusy;) {
      const ended = this.endTurn();
      this.bench.persist();
      const effects = this.bench.effects.splice(0);
      for (const effect of effects) {
        if (effect.kind === 'answer') this.slave.data.answer(effect.replies);
      }
      heard.push(...this.client.heard());
      isBusy = ended + effects.length > 0;
    }
    return heard;
  }

  /** The replies to what is plain among these bytes, and how many of the bytes that is. */
  inPlace(bytes: Buffer): { readonly text: string; readonly read: number; readonly count: number } {
    const input = { bytes, at: 0, end: bytes.length };
    const output = { buffer: Buffer.alloc(64 * 1024), at: 0 };
    const count = this.slave.answerInPlace(this.client.connection, input, output);
    return { text: output.buffer.toString('latin1', 0, output.at), read: input.at, count };
  }

  /** Takes the plain writes at the start of these bytes. Returns how many of the bytes that is. */
  takeInPlace(bytes: Buffer): number {
    const input = { bytes, at: 0, end: bytes.length };
    while (this.slave.takeInPlace(this.client.connection, input));
    return input.at;
  }

  plain(...args: readonly string[]): string {
    return this.inPlace(encodeCommand(args)).text;
  }
}
