/**
 * The archiver's connections to the cluster. Each task has its own connection, so that a slow reply does not delay
 * other tasks. When a call fails, the task moves on to the next address.
 */
import { AnswerError, PiazzaError, RefusedError, UnreachableError } from '../../client/errors.ts';
import type { Args } from '../../client/args.ts';
import { admin } from '../../common/message/admin.ts';
import {
  type ArchiveView,
  decodeArchiveReply,
  decodeArchiveView,
  type Question,
} from '../../common/message/archive.ts';
import type { Reply } from '../../common/reply.ts';
import type { Cluster, Context } from '../../transfer/context.ts';
import { ArchiveClock, type ClockSample } from '../clock.ts';
import type { Exchange } from '../log-tailer.ts';

const ARCHIVE = [admin.word, admin.archive] as const;

const ONCE = 'once';

/** The errors with which slaves and Redis refuse `PIAZZA ARCHIVE`. */
const UNKNOWN =
  /^(unknown (sub)?command|slaves do not support|only servers|syntax error|this is another slave)/;

export interface Reach extends Pick<Context, 'world' | 'target' | 'call'> {
  readonly addresses: readonly string[];
  /** `hasFailed`: whether the task's previous connection failed. */
  connect(address: string, hasFailed: boolean): Promise<Cluster>;
}

interface Line {
  turn: number;
  cluster: Cluster | undefined;
}

export class Gateways {
  readonly #reach: Reach;
  readonly #lines = new Map<string, Line>();
  readonly #clock = new ArchiveClock();

  constructor(reach: Reach) {
    this.#reach = reach;
  }

  /** The current time by the archive's clock: the median of the slaves' wall clocks and our own (`clock.ts`). */
  now(): number {
    return this.#clock.timeAt(this.#reading());
  }

  /** How far the archive's clock is ahead of the wall clocks, after those have jumped back. */
  get aheadMs(): number {
    return this.#clock.aheadMsAt(this.#reading());
  }

  /** Ensures that the archive's time is never before `time`. */
  beginAt(time: number): void {
    this.#clock.begin(time, this.#reading());
  }

  monotonicMs(): number {
    return this.#reach.world.monotonicMs();
  }

  /**
   * Runs work on a task's connection, one call at a time. If an address is unreachable, the next is tried at once,
   * since nothing is archived meanwhile.
   */
  async use<Result>(task: string, work: (context: Context) => Promise<Result>): Promise<Result> {
    const others = task === ONCE ? 0 : this.#reach.addresses.length - 1;
    for (let left = others; ; left -= 1) {
      const context = await this.#contextOf(task, others > 0);
      try {
        return await work(context);
      } catch (error) {
        if (error instanceof PiazzaError) await this.turn(task);
        if (left === 0 || !(error instanceof UnreachableError)) throw error;
      }
    }
  }

  async #contextOf(task: string, failFast: boolean): Promise<Context> {
    const { addresses, world, target, call } = this.#reach;
    const line = this.#lines.get(task) ?? { turn: 0, cluster: undefined };
    this.#lines.set(task, line);
    const cluster = (line.cluster ??= await this.#reach.connect(
      addresses[line.turn % addresses.length] ?? '',
      line.turn > 0,
    ));
    return { world, target, cluster, json: false, call: { failFast, ...call } };
  }

  /** Makes a one-off call, trying each address in turn. */
  async atAny<Result>(call: (task: string) => Promise<Result>): Promise<Result> {
    const attempt = (left: number): Promise<Result> =>
      call(ONCE).catch((error: unknown) => {
        if (left <= 1 || !(error instanceof PiazzaError) || error.code === 'WRONGPASS') throw error;
        return attempt(left - 1);
      });
    try {
      return await attempt(this.#reach.addresses.length);
    } finally {
      await this.close(ONCE);
    }
  }

  /** Closes the task's connection, so that its next call goes to the next address. */
  async turn(task: string): Promise<void> {
    const line = this.#lines.get(task);
    if (line === undefined) return;
    const { cluster } = line;
    line.turn += 1;
    line.cluster = undefined;
    await cluster?.close();
  }

  say(task: string, ...args: Args): Promise<Reply> {
    return this.use(task, (context) => said(context, args));
  }

  async view(task: string): Promise<ArchiveView> {
    const reply = await this.say(task, 'VIEW').catch((error: unknown) => {
      if (!(error instanceof RefusedError) || !UNKNOWN.test(error.message)) throw error;
      throw new RefusedError('ERR', 'that server is not a piazza-server or gateway');
    });
    const view = Buffer.isBuffer(reply) ? decodeArchiveView(reply.toString()) : undefined;
    if (view === undefined) throw strange();
    return view;
  }

  ask(task: string, slave: string, question: Question): Promise<Exchange> {
    return this.use(task, async (context) => {
      const asked = this.#reading();
      const askedAt = this.#clock.timeAt(asked);
      const reply = await said(context, ['READ', slave, JSON.stringify(question)]);
      const [json, bytes, name, first] = Array.isArray(reply) ? (reply as readonly Reply[]) : []; // isArray loses the type.
      const decoded = Buffer.isBuffer(json) ? decodeArchiveReply(json.toString()) : undefined;
      if (decoded === undefined || typeof bytes !== 'number' || !Buffer.isBuffer(name)) throw strange();
      this.#clock.hear(slave, decoded.wall, asked, this.#reading());
      const heardAt = this.now();
      const entries = await gathered(first, bytes, (from) => said(context, ['MORE', slave, name, `${from}`]));
      return { slave, question, reply: decoded, entries, askedAt: Math.min(askedAt, heardAt), heardAt };
    });
  }

  async close(task?: string): Promise<void> {
    for (const name of task === undefined ? [...this.#lines.keys()] : [task]) {
      await this.turn(name);
      this.#lines.delete(name);
    }
  }

  #reading(): ClockSample {
    const { world } = this.#reach;
    return { monotonic: world.monotonicMs(), wall: world.wallMs() };
  }
}

const said = ({ cluster, call }: Context, args: Args): Promise<Reply> =>
  cluster.command([...ARCHIVE, ...args], { ...call, purpose: 'read' });

const strange = (): AnswerError =>
  new AnswerError(`${ARCHIVE.join(' ')} was answered with something unexpected`);

async function gathered(
  first: Reply,
  bytes: number,
  more: (from: number) => Promise<Reply>,
): Promise<Buffer> {
  const pieces: Buffer[] = [];
  for (let piece = first, from = 0; ; piece = await more(from)) {
    if (!Buffer.isBuffer(piece) || (piece.length === 0 && bytes > 0)) throw strange();
    pieces.push(piece);
    from += piece.length;
    if (from >= bytes) return Buffer.concat(pieces);
  }
}
