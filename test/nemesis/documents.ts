/**
 * A ledger of changes to JSON documents, a time series, a Bloom filter and a vector set, for `--documents`. An archiver runs
 * beside it. Every read and every dump must be exact.
 */
import { payloadOf } from '../../src/redis/dumps/payload.ts';
import { replyOf } from '../judge/answer.ts';
import { ModuleModel } from '../redis/datatypes/module-model.ts';
import { pause } from '../support/processes/program.ts';
import { type Dump, RunningArchive } from './archive.ts';
import type { Cluster } from './cluster.ts';
import { type Ask, LEDGER_VALUES, type LedgerValue } from './ledger-values.ts';
import { RespClient } from './resp-client.ts';
import type { Story } from './story.ts';

const REPLY_MS = 5_000;
const PAUSE_MS = 20;
const READ_EVERY = 50;
const END_MS = 120_000;
const DUMPS = 10;

export class Documents {
  readonly #cluster: Cluster;
  readonly #story: Story;
  readonly #archive: RunningArchive;
  /** The acknowledged steps of each key. */
  readonly #steps = new Map<string, number>();
  readonly #writers: readonly Promise<void>[];
  #isOver = false;

  constructor(cluster: Cluster, story: Story) {
    this.#cluster = cluster;
    this.#story = story;
    this.#archive = new RunningArchive(cluster);
    this.#writers = LEDGER_VALUES.map((value, index) => this.#write(value, index));
  }

  /** To be called when the cluster is healthy again. */
  async finish(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#writers);
    await this.#archive.finish(async (dump) => {
      const found = await this.#stepsIn(dump, 'the latest state');
      return LEDGER_VALUES.every(({ key }) => found.get(key) === this.#steps.get(key));
    });
    for (const time of await this.#archive.times(DUMPS))
      await this.#stepsIn(await this.#archive.dump(time), time);
    const made = [...this.#steps].map(([key, steps]) => `${key} ${steps}`).join(', ');
    this.#story.tell(`the ledger's steps: ${made}; ${DUMPS + 1} dumps were read`);
  }

  async #write(value: LedgerValue, index: number): Promise<void> {
    const { gateways } = this.#cluster;
    const first = index % gateways.length;
    const client = new RespClient([...gateways.slice(first), ...gateways.slice(0, first)]);
    const demand: Ask = async (...args) => {
      for (const end = performance.now() + 5 * END_MS; performance.now() < end; await pause(10 * PAUSE_MS)) {
        const heard = await client.ask(args, REPLY_MS);
        if (heard.kind === 'answer') return heard.answer;
      }
      throw new Error(`${args[0]} of ${value.key} gets no answer`);
    };
    const isExact = async (steps: number): Promise<boolean> => (await value.stepsIn(demand)) === steps;
    await demand(...value.creation);
    let steps = 0;
    let isRight = true;
    for (; isRight && !this.#isOver; await pause(PAUSE_MS)) {
      const made = await demand(...value.stepAfter(steps));
      steps += 1;
      isRight = made === steps && (steps % READ_EVERY !== 0 || (await isExact(steps)));
    }
    if (!isRight || !(await isExact(steps)))
      this.#story.finding(`${value.key} is wrong after ${steps} steps`);
    this.#steps.set(value.key, steps);
    client.end();
  }

  /** The steps of each key in a dump of the archive. Each must be exact. */
  async #stepsIn(dump: Dump, time: string): Promise<ReadonlyMap<string, number>> {
    const found = new Map<string, number>();
    const model = new ModuleModel();
    const ask: Ask = (...args) => Promise.resolve(replyOf(model.ask(...args)));
    for (const ledgerValue of LEDGER_VALUES) {
      const { key } = ledgerValue;
      const value = dump.get(key);
      if (value === undefined) continue;
      model.ask('RESTORE', key, 0, payloadOf({ value, isCollection: true }));
      found.set(key, await ledgerValue.stepsIn(ask));
      if (Number.isNaN(found.get(key))) this.#story.finding(`${key} is wrong in the dump of ${time}`);
    }
    return found;
  }
}
