/**
 * The keys that clients in a world work on: queues, leaderboards, locks and the like (`judge/jobs.ts`).
 *
 * A key on which the outcome of many writes is not known takes long to judge. Then others take its place, a few times.
 */
import { below, type Prng } from '../../src/common/util/prng.ts';
import { keysOf } from '../judge/command-facts.ts';
import { type Job, jobs, oneOfShares } from '../judge/jobs.ts';

type Command = readonly string[];

interface Place {
  readonly job: Job;
  /** As in `databases.ts`. */
  readonly database: string;
  /** What takes the other's place comes behind it. */
  readonly turns: readonly (readonly string[])[];
}

const TURNS = 5;
const OPEN_MAX = 8;

function placeOf(job: Job, database = '', tag = `${job}`): Place {
  const turns = Array.from({ length: TURNS }, (_, turn) =>
    jobs[job].keys === 2
      ? [`${database}{${tag}${turn}}a`, `${database}{${tag}${turn}}b`]
      : [`${database}${tag}${turn}`],
  );
  return { job, database, turns };
}

const PLACES = [
  placeOf('queue'),
  placeOf('queue', '@1:'),
  placeOf('board'),
  placeOf('crew'),
  placeOf('lock'),
  placeOf('quota', '@1:'),
  placeOf('purse'),
];

/** For clients that send ahead. When a connection breaks, much becomes unknown at once. */
const AHEAD = placeOf('queue', '', 'ahead');

/** How each key is read. */
export const looks: ReadonlyMap<string, Command> = new Map(
  [...PLACES, AHEAD].flatMap(({ job, turns }) =>
    turns.flat().map((name) => [name, jobs[job].look(name)] as const),
  ),
);

export class Work {
  readonly #random: Prng;
  readonly #value: () => string;
  /** By key: how many writes have no known outcome. */
  readonly #open = new Map<string, number>();
  /** These count while they are on their way: one crash can leave all of them open at once. */
  readonly #sentAhead = new Set<Command>();

  constructor(random: Prng, value: () => string) {
    this.#random = random;
    this.#value = value;
  }

  /** To be told of each write whose outcome is not known. */
  leftOpen(command: Command): void {
    this.#count(command, 1);
  }

  /** To be told of each command that has ended in whatever way, or is not sent after all. */
  ended(command: Command): void {
    if (this.#sentAhead.delete(command)) this.#count(command, -1);
  }

  #count(command: Command, more: number): void {
    for (const name of keysOf(command)) this.#open.set(name, (this.#open.get(name) ?? 0) + more);
  }

  /** Undefined: all keys of that job are worn out. */
  next(): Command | undefined {
    const place = PLACES[below(this.#random, PLACES.length)];
    const keys = place && this.#keysIn(place);
    if (place === undefined || keys === undefined) return undefined;
    const { asks, look } = jobs[place.job];
    const build = oneOfShares(asks, this.#random, ([one = '', other = one]) =>
      look(below(this.#random, 2) === 0 ? one : other),
    );
    return build(keys, this.#random, this.#value);
  }

  /** Something is brought, or taken. */
  ahead(isBrought: boolean): Command | undefined {
    const [queue] = this.#keysIn(AHEAD) ?? [];
    if (queue === undefined) return undefined;
    const command = isBrought ? ['RPUSH', queue, this.#value()] : ['LPOP', queue];
    this.#sentAhead.add(command);
    this.#count(command, 1);
    return command;
  }

  #keysIn({ turns }: Place): readonly string[] | undefined {
    return turns.find((keys) => keys.every((name) => (this.#open.get(name) ?? 0) < OPEN_MAX));
  }
}
