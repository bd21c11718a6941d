/**
 * What clients ask for: a few kinds of keys, some of them hot, values that are never written twice.
 *
 *     r3.0   a register: SET, SET NX, DEL        c1.0      a counter: INCR        a2.0   a text: APPEND
 *     e0.0   a register that expires: PEXPIRE    {m1.0}x   one of two keys that are written together: MSET
 *     {f0.0} a hash whose fields expire (`judge/fields.ts`)
 *     queue0.0, lock1.0 …   collections and scripts, as in the simulation (`judge/jobs.ts`)
 *
 * A key is worn out after some operations, and sooner when the outcome of writes to it is not known: a long history
 * of one key takes long to judge. The next of its line takes its place, and it is only read from then on.
 */
import { below, type Prng } from '../../src/common/util/prng.ts';
import { keysOf } from '../judge/command-facts.ts';
import { fieldKeysOf, lookAtField, onFields } from '../judge/fields.ts';
import { type Build, failing, type Job, jobs, oneOfShares, type Shares } from '../judge/jobs.ts';

type Command = readonly string[];

const REGISTERS = { register: 'r', counter: 'c', text: 'a', pair: 'm', expiring: 'e', fields: 'f' } as const;

type Register = keyof typeof REGISTERS;
type Family = Register | Job;

const isJob = (family: Family): family is Job => family in jobs;

/** How many keys of each are in use at a time. */
const COUNTS: Readonly<Record<Family, number>> = {
  register: 24,
  counter: 6,
  text: 6,
  pair: 4,
  expiring: 3,
  fields: 2,
  queue: 4,
  board: 1,
  crew: 1,
  lock: 2,
  quota: 1,
  purse: 1,
};

/** How often each is chosen, out of a hundred. */
const SHARES: readonly (readonly [Family, number])[] = [
  ['register', 38],
  ['fields', 6],
  ['counter', 10],
  ['text', 10],
  ['pair', 10],
  ['expiring', 6],
  ['queue', 10],
  ['board', 2],
  ['crew', 2],
  ['lock', 2],
  ['quota', 2],
  ['purse', 2],
];

const OPERATIONS_MAX = 250;
const UNKNOWN_MAX = 5;

const TTL_MIN_MS = 200;
const TTL_MAX_MS = 3_000;

/** Some values do not fit into a packet. */
const LARGE_BYTES = 8_192;

/** Of what is asked, this share reads a key that is worn out. */
const OLD_SHARE = 0.05;

const args =
  (arg: string, ...rest: readonly string[]): Build =>
  ([key = '']) => [arg, key, ...rest];

const set: Build = ([key = ''], _random, value) => ['SET', key, value()];

const lifeOf = (random: Prng): string => `${TTL_MIN_MS + below(random, TTL_MAX_MS - TTL_MIN_MS)}`;

/** How often each is asked of a kind of key, out of a hundred; for the rest it is GET. */
const COMMANDS: Readonly<Record<Register, Shares>> = {
  register: [
    [39, set],
    [1, ([key = ''], _random, value) => ['SET', key, value().padEnd(LARGE_BYTES, '.')]],
    [8, ([key = ''], _random, value) => ['SET', key, value(), 'NX']],
    [7, args('DEL')],
    [3, failing],
  ],
  counter: [
    [50, args('INCR')],
    [8, args('DEL')],
  ],
  text: [
    [50, ([key = ''], _random, value) => ['APPEND', key, `${value()},`]],
    [10, args('DEL')],
  ],
  pair: [
    [40, ([key = '', other = ''], _random, value) => ['MSET', key, value(), other, value()]],
    [40, ([key = '', other = '']) => ['MGET', key, other]],
    [10, set],
  ],
  expiring: [
    [30, ([key = ''], random) => ['PEXPIRE', key, lifeOf(random)]],
    [30, set],
  ],
  fields: [
    [100, ([hash = ''], random, value) => onFields(hash, { random, value, life: () => lifeOf(random) })],
  ],
};

interface Line {
  readonly family: Family;
  readonly number: number;
  generation: number;
  operations: number;
  unknown: number;
}

/** Two keys of a pair are one. */
const tagOf = ({ family, number, generation }: Line): string =>
  `${isJob(family) ? family : REGISTERS[family]}${number}.${generation}`;

const hasTwoKeys = (family: Family): boolean => (isJob(family) ? jobs[family].keys === 2 : family === 'pair');

const namesOf = (line: Line): readonly string[] => {
  const tag = tagOf(line);
  if (line.family === 'fields') return [`{${tag}}`];
  return hasTwoKeys(line.family) ? [`{${tag}}x`, `{${tag}}y`] : [tag];
};

const looksOf = (line: Line): readonly Command[] => {
  const { family } = line;
  const keys = family === 'fields' ? namesOf(line).flatMap(fieldKeysOf) : namesOf(line);
  return keys.map((key) => (isJob(family) ? jobs[family].look(key) : (lookAtField(key) ?? ['GET', key])));
};

export class Workload {
  readonly #random: Prng;
  readonly #lines: ReadonlyMap<Family, readonly Line[]>;
  readonly #byKey = new Map<string, Line>();
  /** How keys are read that are worn out. */
  readonly #old: Command[] = [];
  #values = 0;

  constructor(random: Prng) {
    this.#random = random;
    const linesOf = (family: Family): readonly Line[] =>
      Array.from({ length: COUNTS[family] }, (_, number) => ({
        family,
        number,
        generation: 0,
        operations: 0,
        unknown: 0,
      }));
    this.#lines = new Map(SHARES.map(([family]) => [family, linesOf(family)]));
  }

  /** How every key that was ever used is read. */
  get looks(): readonly Command[] {
    return [...this.#old, ...[...this.#lines.values()].flat().flatMap(looksOf)];
  }

  /** What a client asks next. */
  next(): Command {
    if (this.#old.length > 0 && this.#random.next() < OLD_SHARE) return this.#oneOf(this.#old);
    const line = this.#line();
    line.operations += 1;
    const keys = namesOf(line);
    for (const key of keys) this.#byKey.set(key, line);
    const { family } = line;
    const shares = isJob(family) ? jobs[family].asks : COMMANDS[family];
    const build = oneOfShares(shares, this.#random, () => this.#oneOf(looksOf(line)));
    return build(keys, this.#random, () => this.#value());
  }

  /** What somebody asks who can only read. */
  nextRead(): Command {
    const isOld = this.#old.length > 0 && this.#random.next() < OLD_SHARE;
    const line = this.#line();
    return this.#oneOf(isOld ? this.#old : looksOf(line));
  }

  /** To be told of each write whose outcome is not known. */
  leftOpen(command: Command): void {
    const [key = ''] = keysOf(command);
    const line = this.#byKey.get(key);
    if (line !== undefined && namesOf(line).includes(key)) line.unknown += 1;
  }

  /** A line, the first of a family more often than the last; renewed when its key is worn out. */
  #line(): Line {
    const family = this.#family();
    const lines = this.#lines.get(family) ?? [];
    const line = lines[Math.floor(lines.length * this.#random.next() ** 2)];
    if (line === undefined) throw new Error(`there is no ${family}`);
    if (line.operations >= OPERATIONS_MAX || line.unknown >= UNKNOWN_MAX) {
      this.#old.push(...looksOf(line));
      line.generation += 1;
      line.operations = 0;
      line.unknown = 0;
    }
    return line;
  }

  #family(): Family {
    let at = below(this.#random, 100);
    for (const [family, share] of SHARES) {
      if (at < share) return family;
      at -= share;
    }
    return 'register';
  }

  #value(): string {
    this.#values += 1;
    return `v${this.#values}`;
  }

  #oneOf(commands: readonly Command[]): Command {
    return commands[below(this.#random, commands.length)] ?? [];
  }
}
