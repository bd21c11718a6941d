/**
 * A ledger of changes to JSON documents, for `--documents`. An archiver runs beside it.
 *
 * The text of each document follows from the number of its steps. A step is a script that changes five places, and does nothing
 * unless the document is at the step before. So an unknown outcome is simply tried again, and every read must be exact.
 */
import { decodeCollection } from '../../src/redis/datatypes/collection.ts';
import { pause } from '../support/processes/program.ts';
import { type Dump, RunningArchive } from './archive.ts';
import type { Cluster } from './cluster.ts';
import { RespClient } from './resp-client.ts';
import type { Story } from './story.ts';

/** How many entries the log and the table of each document have: one record, one that is cut at its first change, and pages. */
const WIDTHS = [5, 600, 12_000];

const REPLY_MS = 5_000;
const PAUSE_MS = 20;
const READ_EVERY = 50;
const END_MS = 120_000;
const DUMPS = 10;

const STEP = `
local steps = tonumber(redis.call('JSON.GET', KEYS[1], '.steps'))
if steps ~= tonumber(ARGV[1]) then return steps end
redis.call('JSON.ARRAPPEND', KEYS[1], '$.log', ARGV[2])
redis.call('JSON.ARRPOP', KEYS[1], '$.log', 0)
redis.call('JSON.SET', KEYS[1], '$.table.' .. ARGV[3], ARGV[2])
redis.call('JSON.TOGGLE', KEYS[1], '$.isOdd')
return tonumber(redis.call('JSON.NUMINCRBY', KEYS[1], '.steps', 1))`;

const keyOf = (width: number): string => `document:${width}`;

/** Its length varies, so that pieces grow and shrink. */
const entryOf = (step: number): string => `${step}:${'x'.repeat(Math.abs(step * 7) % 41)}`;

function textOf(width: number, steps: number): string {
  const recent = Array.from({ length: width }, (_, at) => steps - width + at);
  const lastAt = (place: number): number => place + width * Math.floor((steps - 1 - place) / width);
  const table = Object.fromEntries(recent.map((_, place) => [`k${place}`, entryOf(lastAt(place))]));
  return JSON.stringify({ steps, log: recent.map(entryOf), isOdd: steps % 2 === 1, table });
}

const stepsIn = (text: string): number => Number(/^\{"steps":(\d+)/.exec(text)?.[1]);

export class Documents {
  readonly #cluster: Cluster;
  readonly #story: Story;
  readonly #archive: RunningArchive;
  /** The acknowledged steps of each document. */
  readonly #steps = new Map<number, number>();
  readonly #writers: readonly Promise<void>[];
  #isOver = false;

  constructor(cluster: Cluster, story: Story) {
    this.#cluster = cluster;
    this.#story = story;
    this.#archive = new RunningArchive(cluster);
    this.#writers = WIDTHS.map((width, index) => this.#write(width, index));
  }

  /** To be called when the cluster is healthy again. */
  async finish(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#writers);
    await this.#archive.finish((dump) => {
      const found = this.#stepsIn(dump, 'the latest state');
      return WIDTHS.every((width) => found.get(width) === this.#steps.get(width));
    });
    for (const time of await this.#archive.times(DUMPS)) this.#stepsIn(await this.#archive.dump(time), time);
    this.#story.tell(
      `documents have made ${[...this.#steps.values()].join(', ')} steps; ${DUMPS + 1} dumps were read`,
    );
  }

  async #write(width: number, index: number): Promise<void> {
    const { gateways } = this.#cluster;
    const client = new RespClient([...gateways.slice(index), ...gateways.slice(0, index)]);
    const demand = async (...args: readonly string[]): Promise<unknown> => {
      for (const end = performance.now() + 5 * END_MS; performance.now() < end; await pause(10 * PAUSE_MS)) {
        const heard = await client.ask(args, REPLY_MS);
        if (heard.kind === 'answer') return heard.answer;
      }
      throw new Error(`${args[0]} of ${keyOf(width)} gets no answer`);
    };
    const isExact = async (steps: number): Promise<boolean> =>
      (await demand('JSON.GET', keyOf(width))) === textOf(width, steps);
    await demand('JSON.SET', keyOf(width), '$', textOf(width, 0), 'NX');
    let steps = 0;
    let isRight = true;
    for (; isRight && !this.#isOver; await pause(PAUSE_MS)) {
      const made = await demand(
        'EVAL',
        STEP,
        '1',
        keyOf(width),
        `${steps}`,
        `"${entryOf(steps)}"`,
        `k${steps % width}`,
      );
      steps += 1;
      isRight = made === steps && (steps % READ_EVERY !== 0 || (await isExact(steps)));
    }
    if (!isRight || !(await isExact(steps)))
      this.#story.finding(`${keyOf(width)} is wrong after ${steps} steps`);
    this.#steps.set(width, steps);
    client.end();
  }

  /** The steps of each document in a dump of the archive. Each must be exact. */
  #stepsIn(dump: Dump, time: string): ReadonlyMap<number, number> {
    const found = new Map<number, number>();
    for (const width of WIDTHS) {
      const value = dump.get(keyOf(width));
      if (value === undefined) continue;
      const text = Buffer.concat(decodeCollection(value)?.texts.slice(1) ?? []).toString();
      if (text !== textOf(width, stepsIn(text)))
        this.#story.finding(`${keyOf(width)} is wrong in the dump of ${time}`);
      found.set(width, stepsIn(text));
    }
    return found;
  }
}
