/**
 * The work of a ring: tellers move amounts between untagged accounts, at all gateways, beside ordered pipelines. Meanwhile an
 * auditor reads all keys by `MGET`, from backups and from the archive. Each of these snapshots must agree with the books,
 * and have a prefix of each pipeline.
 */
import { join } from 'node:path';

import { pause, programFile, until } from '../../support/processes/program.ts';
import { toolOutput } from '../../support/processes/tools.ts';
import { type Dump, dumpIn, RunningArchive } from '../archive.ts';
import type { Cluster } from '../cluster.ts';
import type { History } from '../history.ts';
import type { RunPlan } from '../plan.ts';
import { RespClient } from '../resp-client.ts';
import { Books, COUNTERS, type Holdings, KEYS, type Transfer } from './books.ts';
import { type Ask, MADE, METHODS } from './methods.ts';
import { END_MS, Pipelines } from './pipelines.ts';

const REPLY_MS = 5_000;
const THINK_MS = 250;
const READ_EVERY_MS = 500;
const BACKUP_EVERY_MS = 15_000;
const DUMP_EVERY_MS = 45_000;
const EARLIER_DUMPS = 10;

const holdingsIn = (dump: Dump): Holdings => new Map([...dump].map(([key, value]) => [key, Number(value)]));

export class Transfers {
  readonly #cluster: Cluster;
  readonly #history: History;
  readonly #books: Books;
  readonly #pipelines: Pipelines;
  readonly #archive: RunningArchive;
  readonly #auditor: Ask;
  readonly #clients: RespClient[] = [];
  readonly #workers: readonly Promise<void>[];
  readonly #plannedMs: number;
  #endsAt = Infinity;
  /** A wrong balance stays wrong, so each kind of snapshot reports only its first. */
  readonly #wrong = new Set<string>();

  constructor(cluster: Cluster, history: History, { seed, seconds }: RunPlan) {
    this.#plannedMs = seconds * 1_000;
    this.#cluster = cluster;
    this.#history = history;
    this.#books = new Books(seed);
    this.#pipelines = new Pipelines(cluster, history);
    this.#archive = new RunningArchive(cluster);
    this.#auditor = this.#connect();
    this.#workers = [
      ...Object.keys(METHODS).map((method, at) => this.#work(method, COUNTERS[at])),
      this.#audit('MGETs', READ_EVERY_MS, () => this.#checkRead()),
      this.#audit('backups', BACKUP_EVERY_MS, () => this.#checkBackup()),
      this.#audit('dumps', DUMP_EVERY_MS, () => this.#checkDump()),
    ];
  }

  /** To be called when the cluster is healthy again. */
  async finish(): Promise<void> {
    this.#endsAt = performance.now() + END_MS;
    await Promise.all([...this.#workers, this.#pipelines.stop()]);
    await until('read in the end', () => this.#checkRead().then(() => true), { withinMs: END_MS });
    for (const client of this.#clients) client.end();
    await this.#checkBackup();
    await this.#archive.finish((dump) => {
      const holdings = holdingsIn(dump);
      this.#check('the last dump', holdings);
      return [...this.#books.known].every(([counter, count]) => (holdings.get(counter) ?? 0) === count);
    });
    for (const time of await this.#archive.times(EARLIER_DUMPS)) await this.#checkDump(time);
    this.#pipelines.conclude();
    this.#cluster.tell(`the end state, its backup and dump, and ${EARLIER_DUMPS} earlier dumps were checked`);
  }

  get #isOver(): boolean {
    return this.#endsAt !== Infinity;
  }

  /** Each client begins at another gateway. After a failure it has a new connection, which is not within `MULTI`. */
  #connect(): Ask {
    const { gateways } = this.#cluster;
    const number = this.#clients.length;
    const first = number % gateways.length;
    const client = new RespClient([...gateways.slice(first), ...gateways.slice(0, first)]);
    this.#clients.push(client);
    return async (...command) => {
      const began = performance.now();
      const heard = await client.ask(command, REPLY_MS);
      this.#history.tally({ id: 0, client: `transfers-${number}`, command, began }, heard);
      if (heard.kind !== 'answer') client.leave();
      return heard;
    };
  }

  async #work(method: string, counter: string): Promise<void> {
    const ask = this.#connect();
    let count = 0;
    while (!this.#isOver) {
      const transfer = this.#books.begin(counter, count);
      const error = await this.#make(method, ask, transfer);
      if (error !== undefined)
        return this.#cluster.finding(`${JSON.stringify(transfer)} by ${method} ${error}`);
      this.#books.learn(counter, (count += 1));
    }
    this.#cluster.tell(`${count} transfers by ${method}`);
  }

  /** Attempts a transfer until it is made. Otherwise says what is wrong. */
  async #make(method: string, ask: Ask, transfer: Transfer): Promise<string | undefined> {
    let mayBeMade = false;
    for (;;) {
      await pause(THINK_MS);
      const heard = await METHODS[method](ask, transfer);
      if (heard.kind === 'answer') {
        const isMade = heard.answer === MADE || (mayBeMade && heard.answer === transfer.number + 1);
        return isMade ? undefined : `has found ${JSON.stringify(heard.answer)}`;
      }
      if (performance.now() > this.#endsAt) return `does not get through: ${heard.why}`;
      mayBeMade ||= heard.kind === 'unknown';
    }
  }

  /** A snapshot may fail while faults last, but a run in which all fail has shown nothing. */
  async #audit(what: string, everyMs: number, check: () => Promise<void>): Promise<void> {
    const failures: unknown[] = [];
    let tried = 0;
    for (let due = performance.now() + everyMs; !this.#isOver; await pause(THINK_MS)) {
      if (performance.now() < due) continue;
      const failure = await check().then(
        () => undefined,
        (error: unknown) => String(error),
      );
      // No dump can be tried before the archiver's first base backup, which the end of the run demands.
      if (failure?.includes('no complete base backup') !== true) {
        tried += 1;
        if (failure !== undefined) failures.push(failure);
      }
      due = performance.now() + everyMs;
    }
    const last = failures.length === 0 ? '' : `; the last failure: ${String(failures.at(-1))}`;
    const line = `${tried - failures.length} of ${tried} ${what} were taken and checked${last}`;
    // A snapshot that is due after the planned end is tried only because the machine is slow.
    const isInVain = everyMs < this.#plannedMs && tried > 0 && failures.length === tried;
    this.#cluster[isInVain ? 'finding' : 'tell'](line);
  }

  async #checkRead(): Promise<void> {
    const { known } = this.#books;
    const heard = await this.#auditor('MGET', ...KEYS);
    if (heard.kind !== 'answer') throw new Error(heard.why);
    const values = [heard.answer].flat().map(Number);
    this.#check('an MGET', new Map(KEYS.map((key, at) => [key, values[at]])), known);
    for (const counter of COUNTERS) this.#books.learn(counter, values[KEYS.indexOf(counter)]);
  }

  async #checkBackup(): Promise<void> {
    const { known } = this.#books;
    const checkRows = this.#pipelines.checker(true);
    const file = join(this.#cluster.dir, 'backup.rdb');
    const servers = this.#cluster.addresses.map((address) => `--connect=${address}`);
    await toolOutput(process.execPath, [programFile('piazza-client'), 'backup', file, ...servers]);
    const holdings = holdingsIn(dumpIn(file));
    this.#check('a backup', holdings, known);
    checkRows('a backup', holdings);
  }

  async #checkDump(time?: string): Promise<void> {
    const what = `the dump of ${time ?? 'the latest state'}`;
    const holdings = holdingsIn(await this.#archive.dump(time));
    this.#check(what, holdings);
    this.#pipelines.checker(false)(what, holdings);
  }

  #check(what: string, snapshot: Holdings, known?: Holdings): void {
    const errors = this.#books.errorsIn(snapshot, known);
    if (errors.length === 0 || this.#wrong.has(what)) return;
    this.#wrong.add(what);
    this.#cluster.finding(`in ${what}, ${errors.join('; ')}`);
  }
}
