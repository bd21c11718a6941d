/** Writers send pipelines of scattered writes at all gateways, and readers at other gateways look for holes (`rows.ts`). */
import { pause, until } from '../../support/processes/program.ts';
import type { Cluster } from '../cluster.ts';
import type { Heard, History } from '../history.ts';
import { BROKEN, RespClient } from '../resp-client.ts';
import type { Holdings } from './books.ts';
import { Row } from './rows.ts';

type Command = readonly string[];

/** A healthy cluster has so long to let the last work through. What waits longer is held by something left behind. */
export const END_MS = 30_000;

/** A gateway gives each command up before that. */
const REPLY_MS = 20_000;
const THINK_MS = 60;

/** Every other pipeline arrives in two parts, so that a fault can come between them. */
const GAP_MS = 3;

const SCRIPT = "return redis.call('INCR', ARGV[1])";

/** How each writer raises the counter at a place. */
const WRITERS: readonly ((keys: readonly string[], at: number) => Command)[] = [
  (keys, at) => ['INCR', keys[at]],
  (keys, at) => ['INCR', keys[at]],
  (keys, at) => (at % 8 === 7 ? ['EVAL', SCRIPT, '1', keys[at - 1], keys[at]] : ['INCR', keys[at]]),
];

export class Pipelines {
  readonly #cluster: Cluster;
  readonly #history: History;
  readonly #rows: Row[] = [];
  readonly #workers: readonly Promise<void>[];
  readonly #counts = { pipelines: 0, broken: 0, readings: 0 };
  #isOver = false;

  constructor(cluster: Cluster, history: History) {
    this.#cluster = cluster;
    this.#history = history;
    this.#workers = WRITERS.map((_, writer) => this.#work(writer));
  }

  /** Returns the check of a snapshot that begins now. One of an earlier time need not have what is acknowledged. */
  checker(isCurrent: boolean): (what: string, snapshot: Holdings) => void {
    const known = isCurrent ? this.#rows.map((row) => [...row.known]) : [];
    return (what, snapshot) => {
      for (const [at, row] of this.#rows.entries())
        row.note({ what, counts: row.countsIn(snapshot), isOfOneInstant: true }, known[at]);
    };
  }

  /** To be called when the cluster is healthy again. */
  async stop(): Promise<void> {
    // A slow machine may have done none yet. If none comes, `conclude` reports that.
    await until('done once', () => this.#counts.pipelines > 0, { withinMs: END_MS }).catch(() => undefined);
    this.#isOver = true;
    await Promise.all(this.#workers);
    const client = this.#connect(0);
    for (const row of this.#rows)
      await until('read in the end', () => this.#read(client, row, true), { withinMs: END_MS });
    client.end();
  }

  /** To be called after the last snapshot. */
  conclude(): void {
    const { pipelines, broken, readings } = this.#counts;
    const line = `${pipelines} ordered pipelines were done, ${broken} lost their connection; ${readings} readings`;
    this.#cluster[pipelines === 0 ? 'finding' : 'tell'](line);
    for (const { error } of this.#rows) if (error !== undefined) this.#cluster.finding(error);
  }

  #connect(place: number): RespClient {
    const { gateways } = this.#cluster;
    const first = place % gateways.length;
    return new RespClient([...gateways.slice(first), ...gateways.slice(0, first)]);
  }

  async #work(writer: number): Promise<void> {
    const [client, reader] = [this.#connect(writer), this.#connect(writer + 1)];
    let row: Row | undefined;
    for (let turn = 0; !this.#isOver; turn += 1) {
      if (row === undefined) this.#rows.push((row = new Row(`${this.#rows.length}`)));
      const reading = pause(turn % 7).then(this.#read.bind(this, reader, row, turn % 3 === 0));
      if (!(await this.#write(client, row, writer))) row = undefined;
      await Promise.all([reading, pause(THINK_MS)]);
    }
    for (const each of [client, reader]) each.end();
  }

  /** Returns whether the row can be used again. */
  async #write(client: RespClient, row: Row, writer: number): Promise<boolean> {
    if ((await client.ask(['PING'], REPLY_MS)).kind !== 'answer') return true;
    const commands = row.keys.map((_, at) => WRITERS[writer](row.keys, at));
    row.sent += 1;
    const replies = await this.#ask(client, commands, row.sent % 2 === 0 ? GAP_MS : undefined);
    for (const [at, heard] of replies.entries()) {
      if (heard.kind !== 'answer') {
        if (heard.why !== BROKEN) row.failed.add(at);
      } else if (heard.answer === row.sent) row.known[at] = row.sent;
      else
        this.#cluster.finding(
          `${row.keys[at]} was raised to ${JSON.stringify(heard.answer)}, not ${row.sent}`,
        );
    }
    const isDone = replies.every(({ kind }) => kind === 'answer');
    if (isDone) this.#counts.pipelines += 1;
    if (replies.some((heard) => heard.kind === 'unknown' && heard.why === BROKEN)) this.#counts.broken += 1;
    return isDone;
  }

  /** Returns whether the row could be read. */
  async #read(client: RespClient, row: Row, isOfOneInstant: boolean): Promise<boolean> {
    const known = [...row.known];
    const keys = row.keys.toReversed();
    const replies = await this.#ask(
      client,
      isOfOneInstant ? [['MGET', ...keys]] : keys.map((key) => ['GET', key]),
    );
    const counts = replies
      .flatMap((heard) => (heard.kind === 'answer' ? [heard.answer].flat() : []))
      .map(Number);
    if (counts.length < keys.length) return false;
    const what = isOfOneInstant ? 'an MGET' : 'a pipeline of GETs';
    row.note({ what, counts: counts.toReversed(), isOfOneInstant }, known);
    this.#counts.readings += 1;
    return true;
  }

  async #ask(client: RespClient, commands: readonly Command[], gapMs?: number): Promise<readonly Heard[]> {
    const began = performance.now();
    const replies = await client.askAll(commands, REPLY_MS, gapMs);
    for (const [at, heard] of replies.entries())
      this.#history.tally({ id: 0, client: 'pipelines', command: commands[at], began }, heard);
    return replies;
  }
}
