/**
 * The main thread's proxy for the coordination server, which `piazza-server` runs in a worker thread. If that thread
 * ends, the process exits.
 */
import { isDeepStrictEqual } from 'node:util';
import { Worker } from 'node:worker_threads';

import type { DumpLoad } from '../../common/dump-load.ts';
import { unreachable } from '../../common/invariant.ts';
import type { Ending } from '../../common/io/process.ts';
import type { RewriteStep } from '../../common/maxmemory.ts';
import type { ServerPorts } from '../../common/message/servers.ts';
import type { UsersStep } from '../../common/users-notes.ts';
import type { Reply } from '../../common/reply.ts';
import { replyIn, requestChange, wordsOf } from '../../gateway/io/leader-requests.ts';
import type { ClusterFacts, Coordination, OwnStats } from '../../gateway/io/port.ts';
import type { LibrariesChange } from '../../redis/frontend/scripting/libraries.ts';
import type { AclLog } from '../../redis/acl/acl-log.ts';
import type { UsersRequest } from '../../redis/acl/change.ts';
import type { Call, FromThread, SharedTuning, ThreadData, ToThread } from './thread-messages.ts';
import type { RedisVersion } from '../../common/redis-version.ts';

type Started = FromThread & { readonly kind: 'started' };

export class CoordinationThread implements Coordination {
  readonly ports: ServerPorts;
  readonly users: readonly string[] | undefined;
  /** How far the cluster's initial import of Redis data files had come at startup, by the local metadata log. */
  readonly dump: DumpLoad | undefined;
  readonly redisVersion: RedisVersion;
  facts: ClusterFacts;
  onFacts = (): void => undefined;
  /** Returns the slave's metrics, once the slave runs. */
  stats = (): OwnStats | undefined => undefined;
  aclLog: AclLog | undefined;
  readonly #worker: Worker;
  /** Pending calls by number. A client waits for each, so the limit on open client commands bounds the map. */
  readonly #calls = new Map<number, (text: string | undefined) => void>();
  #lastCall = 0;
  /** The settings last sent to the thread. */
  #tuning: SharedTuning | undefined;

  /** Resolves when the coordination server's ports are open. */
  static start(workerData: ThreadData, ending: Ending): Promise<CoordinationThread> {
    const worker = new Worker(new URL('./coordination-worker.js', import.meta.url), {
      name: 'coordination',
      workerData,
    });
    worker.on('error', (error) => {
      throw error;
    });
    worker.on('exit', () => ending.fail('the thread of the coordination server has ended: start it again'));
    return new Promise((resolve) => {
      let thread: CoordinationThread | undefined;
      worker.on('message', (message: FromThread) => {
        if (message.kind === 'failed') ending.fail(message.line);
        else if (message.kind === 'started') resolve((thread = new CoordinationThread(worker, message)));
        else if (thread !== undefined) thread.#hear(message);
      });
    });
  }

  private constructor(worker: Worker, { ports, facts, users, dump, redisVersion }: Started) {
    this.#worker = worker;
    this.ports = ports;
    this.facts = facts;
    this.users = users;
    this.dump = dump;
    this.redisVersion = redisVersion;
  }

  async admin(args: readonly Buffer[], by: string): Promise<Reply | undefined> {
    return replyIn(await this.#call({ kind: 'request', words: wordsOf(args), by }));
  }

  changeUsers(request: UsersRequest, by: string): Promise<string | undefined> {
    return this.#call({ kind: 'users', request, by });
  }

  async noteUsers(step: UsersStep): Promise<void> {
    await this.#call({ kind: 'users-step', step });
  }

  async noteRewrite(step: RewriteStep): Promise<void> {
    await this.#call({ kind: 'rewrite-step', step });
  }

  follow(tuning: SharedTuning): void {
    if (!isDeepStrictEqual(tuning, this.#tuning)) void this.#call({ kind: 'settings', tuning });
    this.#tuning = tuning;
  }

  changeLibraries(change: LibrariesChange, by: string): Promise<string | undefined> {
    return requestChange({ kind: 'functions', change, isRepeatable: false }, (args) => this.admin(args, by));
  }

  changeDump(change: DumpLoad): Promise<string | undefined> {
    return requestChange({ kind: 'dump', change }, (args) => this.admin(args, change.by));
  }

  announcePort(port: number): void {
    void this.#call({ kind: 'listening', port });
  }

  async isDispensable(): Promise<boolean> {
    return (await this.#call({ kind: 'others', question: 'areMajority' })) === 'true';
  }

  async announceSaving(isSaving: boolean): Promise<void> {
    await this.#call({ kind: 'saving', isSaving });
  }

  async isOtherSaving(): Promise<boolean> {
    return (await this.#call({ kind: 'others', question: 'isAnySaving' })) === 'true';
  }

  async stop(why: string): Promise<void> {
    await this.#call({ kind: 'stop', why });
  }

  #call(call: Call): Promise<string | undefined> {
    const message: ToThread = { number: (this.#lastCall += 1), call };
    this.#worker.postMessage(message);
    return new Promise((resolve) => this.#calls.set(message.number, resolve));
  }

  #hear(message: FromThread & { readonly kind: 'facts' | 'measure' | 'refused' | 'answer' }): void {
    switch (message.kind) {
      case 'facts':
        this.facts = message.facts;
        return this.onFacts();
      case 'measure':
        return void this.#call({ kind: 'measured', stats: this.stats() });
      case 'refused':
        this.aclLog?.note(message.entry);
        return void this.#call({ kind: 'noted' });
      case 'answer':
        this.#calls.get(message.number)?.(message.text);
        this.#calls.delete(message.number);
        return;
      default:
        return unreachable(message);
    }
  }
}
