/**
 * Acts as a replica of one source, and writes what arrives to local files (the spool). A broken link is reopened, and
 * resumes after the last byte in the spool.
 *
 * The link announces no port, so that no Sentinel tries to promote it, and does not offer dual-channel replication. It
 * acknowledges only what the cluster has committed, so that `WAIT` at the source keeps its guarantee.
 */
import { formatAddress } from '../../common/address.ts';
import type { World } from '../context.ts';
import { PiazzaError, RefusedError } from '../../client/errors.ts';
import { ConnectionError } from '../../client/io/replies.ts';
import { moveError } from '../move-error.ts';
import { ConditionVariable } from '../condition.ts';
import { SourceSpool } from '../spool/source-spool.ts';
import { RestartError } from './restart.ts';
import type { Received } from './sync-reader.ts';
import { ReplicaSocket } from './replica-socket.ts';
import { type Endpoint, greetingOf, refusalOf } from '../remote/server.ts';

/** The delay before reconnecting. It is short because the source's replication backlog is limited. */
const REDIAL_MS = 200;
const ACK_MS = 1_000;

/** After a small write to the spool, wait this long so that the next fsync covers more of the stream. */
const GATHER_MS = 5;
const GATHERED_BYTES = 64 * 1024;

/**
 * How long to wait on a full disk, while the source buffers the stream in memory. Applying the spool frees space, and
 * so can the operator.
 */
const FULL_DISK_MS_MAX = 30_000;

/**
 * Valkey disconnects a replica unless it announces a version that can read Valkey's dump. Redis refuses this command.
 */
const VERSION = ['REPLCONF', 'version', '9.1.0'];

const PASSING =
  /^(?:LOADING|BUSY|NOMASTERLINK|MASTERDOWN|TRYAGAIN)\b|^ERR (?:max number of clients|Can't SYNC|BGSAVE|Unable to perform|Replication not)/;

export interface LinkDeps {
  /** The source's endpoint changes with a failover in a Redis Cluster. */
  readonly source: { readonly endpoint: Endpoint };
  /** The folder of this source's spool. */
  readonly folder: string;
  /** The highest replication offset that the cluster had applied when this run began. */
  readonly appliedOffset: number;
  readonly world: Pick<World, 'monotonicMs' | 'sleep'>;
  readonly say: (line: string) => void;
}

export class PsyncLink {
  readonly #deps: LinkDeps;
  #spool: SourceSpool | undefined;
  /** The socket, once the source accepts acknowledgements on it. */
  #online: ReplicaSocket | undefined;
  #committed = 0;
  #isBroken = false;
  readonly #changes = new ConditionVariable();

  /** `spool` is the spool left by an earlier run, if any. */
  constructor(deps: LinkDeps, spool: SourceSpool | undefined) {
    this.#deps = deps;
    this.#spool = spool;
  }

  get spool(): SourceSpool | undefined {
    return this.#spool;
  }

  /**
   * Resolves with the spool once it exists, which for a new move is when the source accepts PSYNC. Resolves with
   * undefined if the signal aborts.
   */
  async untilSpool(signal: AbortSignal): Promise<SourceSpool | undefined> {
    return (await this.#changes.until(() => this.#spool !== undefined, signal)) ? this.#spool : undefined;
  }

  /** Each commit is reported at once, so `REPLCONF GETACK` needs no reply of its own. */
  acknowledge(committed: number): void {
    this.#committed = committed;
    this.#online?.send(['REPLCONF', 'ACK', `${committed}`]);
  }

  /**
   * Resolves when the signal aborts.
   * @throws RestartError if the move must start over, or a PiazzaError if it cannot continue.
   */
  async run(signal: AbortSignal): Promise<void> {
    try {
      for (; !signal.aborted; await this.#deps.world.sleep(REDIAL_MS, signal))
        await this.#connect(signal).catch((error: unknown) => this.#onEnd(error, signal));
    } finally {
      await this.#spool?.close();
    }
  }

  #onEnd(error: unknown, signal: AbortSignal): void {
    if (signal.aborted && error instanceof PiazzaError) return;
    if (!(error instanceof ConnectionError)) throw error;
    if (this.#spool?.hasWholeDump === false) throw new RestartError(`the dump broke off (${error.message})`);
    if (!this.#isBroken) this.#deps.say(`no link to ${error.message}; trying again`);
    this.#isBroken = true;
  }

  /** Connects and receives data. Never returns normally. */
  async #connect(signal: AbortSignal): Promise<void> {
    const { source } = this.#deps;
    const socket = new ReplicaSocket(source.endpoint, signal);
    const timer = setInterval(() => {
      if (source.endpoint === socket.endpoint) this.acknowledge(this.#committed);
      else socket.close('it is no longer a master');
    }, ACK_MS);
    try {
      const spool = await this.#handshake(socket);
      if (this.#isBroken) this.#deps.say(`linked to ${formatAddress(socket.endpoint)} again`);
      this.#isBroken = false;
      for (;;) await this.#store(await socket.next(), { socket, spool }, signal);
    } finally {
      clearInterval(timer);
      this.#online = undefined;
      socket.close('it is not needed any more');
    }
  }

  async #handshake(socket: ReplicaSocket): Promise<SourceSpool> {
    const { endpoint } = socket;
    const name = formatAddress(endpoint);
    const spool = this.#spool;
    const greeting = greetingOf(endpoint);
    for (const args of [greeting, ['REPLCONF', 'capa', 'eof', 'capa', 'psync2'], VERSION]) socket.send(args);
    this.#expectOk(await socket.next(), String(greeting[0]), endpoint);
    this.#expectOk(await socket.next(), 'REPLCONF', endpoint);
    await socket.next();
    // A source refuses PSYNC while it still has replies to send, so it is not pipelined.
    socket.send(
      spool === undefined ? ['PSYNC', '?', '-1'] : ['PSYNC', spool.replicationId, `${spool.end + 1}`],
    );
    const reply = await socket.next();
    if (reply.kind === 'continue' && spool !== undefined) {
      await this.#adopt(spool, reply.replicationId ?? spool.replicationId);
      this.#online = socket;
      return spool;
    }
    if (reply.kind !== 'full-resync') throw this.#errorOf(reply, 'PSYNC', endpoint);
    if (spool !== undefined)
      throw new RestartError(
        `${name} cannot go on where the link broke: it was restarted, or its repl-backlog-size is too small`,
      );
    const start = { replicationId: reply.replicationId, dumpOffset: reply.offset };
    this.#spool = await SourceSpool.create(this.#deps.folder, name, start);
    this.#changes.notify();
    return this.#spool;
  }

  /**
   * Accepts a new replication id after a failover. Fails if the spool has lost bytes that were already applied, since
   * the new master may resend different bytes for those offsets.
   */
  async #adopt(spool: SourceSpool, replicationId: string): Promise<void> {
    if (replicationId === spool.replicationId) return;
    if (spool.end < this.#deps.appliedOffset)
      throw new RestartError(`the spool has lost its end, and ${spool.name} has had a failover`);
    await spool.changeReplicationId(replicationId);
  }

  async #store(
    received: Received,
    { socket, spool }: { socket: ReplicaSocket; spool: SourceSpool },
    signal: AbortSignal,
  ): Promise<void> {
    if (received.kind === 'dump') return spool.appendDump(received.bytes);
    if (received.kind === 'stream') return this.#append(spool, received.bytes, signal);
    if (received.kind !== 'dump-end') throw this.#errorOf(received, 'a dump', socket.endpoint);
    // After a diskless dump (one that ends with an EOF mark), Redis starts the stream only when it gets the first ACK.
    this.#online = socket;
    this.acknowledge(this.#committed);
    await spool.endDump();
  }

  async #append(spool: SourceSpool, bytes: Buffer, signal: AbortSignal): Promise<void> {
    const { world, say } = this.#deps;
    for (let waitedMs = 0; ; waitedMs += ACK_MS) {
      try {
        await spool.appendStream(bytes);
        break;
      } catch (error) {
        const isFull = error instanceof RefusedError && error.code === 'NOSPACE';
        if (!isFull || waitedMs >= FULL_DISK_MS_MAX || signal.aborted) throw error;
        if (waitedMs === 0)
          say(`the disk of the spool is full: waiting ${FULL_DISK_MS_MAX / 1_000} s for room`);
        await world.sleep(ACK_MS, signal);
      }
    }
    if (bytes.length < GATHERED_BYTES) await world.sleep(GATHER_MS, signal);
  }

  #expectOk(received: Received, command: string, endpoint: Endpoint): void {
    if (received.kind !== 'reply' || received.error !== undefined)
      throw this.#errorOf(received, command, endpoint);
  }

  #errorOf(received: Received, command: string, endpoint: Endpoint): Error {
    if (received.kind !== 'reply' || received.error === undefined) {
      const what = received.kind === 'unknown' ? received.line : 'a reply out of turn';
      return moveError(`${formatAddress(endpoint)} was asked for ${command}, and sent ${what}`);
    }
    if (PASSING.test(received.error)) return new ConnectionError(endpoint, received.error);
    const refusal = refusalOf(endpoint, command, received.error);
    const isForbidden = this.#spool === undefined && (command === 'PSYNC' || command === 'REPLCONF');
    return isForbidden ? new RestartError(refusal.message, true) : refusal;
  }
}
