/**
 * What clients want: which keys there are, and how often each is asked for what.
 *
 *     hot        a handful that everybody reads and writes
 *     counted    counters
 *     mortal     keys with lives of every length, prolonged, shortened and spared
 *     timed      hashes whose fields have such lives (`judge/fields.ts`)
 *     dated      given an instant at which they go, at the end, when all clocks are right: it comes after the last read
 *     @1:…       the same names in other databases (`databases.ts`)
 *     work       queues, leaderboards, locks and the like (`work.ts`)
 *     streams    with readers and groups (`judge/stream-client.ts`)
 *     cold       written once, early; seldom read, and once more at the end: they live in tables and snapshots only
 *
 * Every value is written once, so a read tells which write it saw. Every third is long: a reply that shows it is kept
 * by the partition only until it has arrived.
 */
import { fieldKeysOf, lookAtField, onFields } from '../judge/fields.ts';
import { failing } from '../judge/jobs.ts';
import { lookAtStream, StreamClient } from '../judge/stream-client.ts';
import { looks, Work } from './work.ts';
import type { World } from './world.ts';

type Command = readonly string[];

const HOT = ['k0', 'k0', 'k0', 'k1', 'k2', '@1:k0', '@1:k0', '@2:k1', '{h}1', '{h}2'];
const COUNTED = ['c0', '@1:c0'];
const MORTAL = ['e0', 'e1', 'e2', '@1:e0', '@1:e1', '@2:e0'];
const TIMED = ['{f}0', '@1:{g}0'];
const STREAMS = ['stream0', '@1:stream0'];
export const COLD: readonly string[] = Array.from({ length: 150 }, (_, index) =>
  index % 3 === 0 ? `@1:cold${index + 1}` : `cold${index}`,
);

export const DATED: readonly string[] = Array.from({ length: 16 }, (_, index) => `dated${index}`);

/** Of what clients want, this is work. */
const WORK_PERCENT = 20;

/** Of what is wanted of things that expire, this is about fields. */
const FIELDS_PERCENT = 35;

export const ALL_KEYS: readonly string[] = [
  ...new Set([
    ...HOT,
    ...COUNTED,
    ...MORTAL,
    ...TIMED.flatMap(fieldKeysOf),
    ...DATED,
    ...COLD,
    ...STREAMS,
    ...looks.keys(),
  ]),
];

/** How all of a key is read. */
export const lookAt = (name: string): Command =>
  (STREAMS.includes(name) ? lookAtStream(name) : looks.get(name)) ?? lookAtField(name) ?? ['GET', name];

const LONG_EVERY = 3;
const LONG_BYTES = 1_100;

export class CommandChoice {
  readonly work: Work;
  readonly #world: World;
  #values = 0;
  #consumers = 0;

  constructor(world: World) {
    this.#world = world;
    this.work = new Work(world.random, () => this.value());
  }

  /** Of a client that waits for each reply. */
  next(): Command {
    const world = this.#world;
    const work = world.chance(WORK_PERCENT) ? this.work.next() : undefined;
    if (work !== undefined) return work;
    const name = world.pick(HOT);
    const dice = world.between(1, 100);
    if (dice <= 28) return ['GET', name];
    if (dice <= 48) return ['SET', name, this.value()];
    if (dice <= 66) return this.#conditional(name);
    return dice <= 83 ? this.#counted(dice) : this.#rare(dice);
  }

  /** Most are on the first stream, so that they compete. */
  streamClient(): StreamClient {
    const [first = '', second = ''] = STREAMS;
    const number = (this.#consumers += 1);
    const key = number % 4 === 0 ? second : first;
    return new StreamClient(key, `consumer${number}`, this.#world.random, () => this.value());
  }

  /** Of a client that reads at a copy. */
  atFollower(): Command {
    const world = this.#world;
    const dice = world.between(1, 100);
    if (dice <= 60) return ['GET', world.pick(HOT)];
    if (dice <= 75) return ['GET', world.pick(COLD)];
    if (dice <= 79) return lookAt(world.pick(TIMED.flatMap(fieldKeysOf)));
    return dice <= 85 ? ['GET', world.pick(MORTAL)] : ['MGET', '{h}1', '{h}2'];
  }

  /** What a client sends ahead: most of it to one key, so that their order shows. */
  ahead(count: number): readonly Command[] {
    const world = this.#world;
    const [name, counter] = [world.pick(HOT), world.pick(COUNTED)];
    return Array.from({ length: count }, () => {
      const dice = world.between(1, 100);
      if (dice <= 40) return ['SET', name, this.value()];
      if (dice <= 65) return ['GET', name];
      if (dice <= 75) return ['GETSET', name, this.value()];
      if (dice <= 85) return ['INCR', counter];
      const work = dice <= 95 ? this.work.ahead(dice <= 90) : undefined;
      return work ?? ['GET', world.pick(HOT)];
    });
  }

  /** Of a client that gives lives to keys and looks whether they are over. */
  mortal(): Command {
    const world = this.#world;
    if (world.chance(FIELDS_PERCENT))
      return onFields(world.pick(TIMED), {
        random: world.random,
        value: () => this.value(),
        life: () => this.#life(),
      });
    const name = world.pick(MORTAL);
    const dice = world.between(1, 100);
    if (dice <= 70) return ['GET', name];
    if (dice <= 88) return ['SET', name, this.value(), 'PX', this.#life()];
    if (dice <= 92) return ['PEXPIRE', name, this.#life()];
    if (dice <= 94) return ['EXPIRE', name, `${world.between(1, 4)}`];
    if (dice <= 96) return ['SET', name, this.value(), 'KEEPTTL'];
    return dice <= 98 ? ['PERSIST', name] : ['DEL', name];
  }

  /** Draws nothing at random, so that a seed brings the same faults and wishes whatever the lengths are. */
  value(): string {
    const value = `v${(this.#values += 1)}`;
    return this.#values % LONG_EVERY === 0 ? value.padEnd(LONG_BYTES, '.') : value;
  }

  #conditional(name: string): Command {
    const dice = this.#world.between(1, 18);
    if (dice <= 4) return ['DEL', name];
    if (dice <= 9) return ['SET', name, this.value(), 'NX'];
    if (dice <= 12) return ['SET', name, this.value(), 'XX'];
    if (dice <= 14) return ['GETSET', name, this.value()];
    // Where the slaves' sizes are small, this moves the string to pages.
    if (dice <= 15) return ['APPEND', name, this.value()];
    if (dice <= 16) return ['GETDEL', name];
    return dice <= 17 ? ['EXISTS', name] : failing([name], this.#world.random, () => this.value());
  }

  #counted(dice: number): Command {
    const world = this.#world;
    if (dice <= 75) return ['INCR', world.pick(COUNTED)];
    if (dice <= 78) return ['GET', world.pick(COUNTED)];
    return dice <= 81 ? ['MSET', '{h}1', this.value(), '{h}2', this.value()] : ['MGET', '{h}1', '{h}2'];
  }

  #rare(dice: number): Command {
    return dice <= 90 ? ['GET', this.#world.pick(COLD)] : this.mortal();
  }

  #life(): string {
    const world = this.#world;
    return `${world.chance(70) ? world.between(20, 800) : world.between(800, 6_000)}`;
  }
}
