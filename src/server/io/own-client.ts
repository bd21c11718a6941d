/** Runs backups and restores against the machine's own port, with all permissions, even while clients get LOADING. */
import { rm } from 'node:fs/promises';
import type { ConnectionOptions } from 'node:tls';
import { setTimeout as pause } from 'node:timers/promises';

import { type ConnectOptions, PiazzaClient } from '../../client/client.ts';
import { PiazzaError, RefusedError, UsageError } from '../../client/errors.ts';
import { type Address, formatAddress } from '../../common/address.ts';
import type { Log } from '../../common/io/log.ts';
import { RateLimitedLog } from '../../common/io/rate-limited-log.ts';
import type { DumpFile } from '../../gateway/io/backup-child.ts';
import type { OwnLogin } from '../../redis/acl/io/passwords.ts';
import { backUp, saveDump, WITHOUT_USERS } from '../../transfer/backup.ts';
import { hasKeys } from '../../transfer/cluster/databases.ts';
import type { Context, World } from '../../transfer/context.ts';
import { keepFile } from '../../transfer/files/kept-source.ts';
import type { Omission } from '../../transfer/omission.ts';
import { processWorld } from '../../transfer/process-world.ts';
import { Restore, type RestoreOptions } from '../../transfer/restore.ts';
import { openDumpSink } from '../saving/io/dump-sink.ts';

/** The command timeout. It is generous, because the dump may keep the disk busy, and no user is waiting. */
const TIMEOUT_MS = 60_000;
const AGAIN_MS = 200;

const ALL_KEYS: RestoreOptions = {
  merge: 'replace',
  isPartly: false,
  isStringsOnly: false,
  match: undefined,
  mayUnbless: true,
  mayChangeVersion: true,
  users: false,
};

interface Outcome {
  readonly isDone: boolean;
  readonly said: string;
}

export interface OwnClientOptions {
  readonly address: Address;
  /**
   * The server-to-server TLS options, if there is a secret. The port may refuse plain text and demand client
   * certificates.
   */
  readonly tls: ConnectionOptions | undefined;
  readonly login: OwnLogin;
  readonly signal: AbortSignal;
  readonly log: Log;
}

export class OwnClient {
  readonly #connecting: ConnectOptions;
  readonly #options: OwnClientOptions;
  readonly #trouble: RateLimitedLog;

  constructor(options: OwnClientOptions) {
    const { address, tls, login, log } = options;
    this.#connecting = {
      addresses: [formatAddress(address)],
      tls,
      ...login,
      timeoutMs: TIMEOUT_MS,
      lazy: true,
    };
    this.#options = options;
    this.#trouble = new RateLimitedLog(log);
  }

  /** Whether the cluster has any key or function. Retries until the cluster answers. */
  async hasData(): Promise<boolean> {
    const { signal } = this.#options;
    for (;;) {
      try {
        return await this.withContext(hasData);
      } catch (error) {
        if (!(error instanceof PiazzaError) || signal.aborted) throw error;
        this.#trouble.warn(`the dump waits for the cluster: ${error.message}`);
        await pause(AGAIN_MS, undefined, { signal });
      }
    }
  }

  async flush(): Promise<void> {
    await this.withContext(async ({ cluster, call }) => {
      await cluster.command(['FLUSHALL'], call);
      await cluster.command(['FUNCTION', 'FLUSH'], call);
    });
  }

  restore(file: string): Promise<Outcome> {
    return this.#run(async (context, say) => {
      const source = await keepFile(file);
      return new Restore(context, file, source)
        .run(ALL_KEYS, (_, line) => say(line))
        .finally(() => source.close());
    });
  }

  /**
   * Writes a backup to standard output. Like a Redis dump it omits users, whose passwords the reader may not be allowed
   * to see.
   */
  backup(): Promise<Outcome> {
    return this.#run(async (context) => (await backUp(context, '-', WITHOUT_USERS)).omissions);
  }

  /** Writes a dump to the file. Resolves only if the file is complete and durable. */
  async save(file: DumpFile): Promise<void> {
    // Remove any partial file, since the dump restarts if a partition changes owner.
    const openSink: World['openSink'] = () => rm(file.path, { force: true }).then(() => openDumpSink(file));
    const options = { ...WITHOUT_USERS, family: file.family };
    const { omissions } = await this.withContext((context) => saveDump(context, file.path, options), {
      openSink,
    });
    if (omissions[0] !== undefined) throw new RefusedError('ERR', omissions[0].text);
  }

  async #run(
    work: (context: Context, say: (line: string) => void) => Promise<readonly Omission[]>,
  ): Promise<Outcome> {
    const lines: string[] = [];
    const complain = (line: string): void => void lines.push(line);
    try {
      const omissions = await this.withContext((context) => work(context, complain), { complain });
      return {
        isDone: omissions.length === 0,
        said: [...lines, ...omissions.map(({ text }) => text)].join('; '),
      };
    } catch (error) {
      if (!(error instanceof PiazzaError)) throw error;
      const why = error instanceof UsageError ? error.message : `${error.code} ${error.message}`;
      return { isDone: false, said: [...lines, why].join('; ') };
    }
  }

  async withContext<T>(use: (context: Context) => Promise<T>, own: Partial<World> = {}): Promise<T> {
    const cluster = await PiazzaClient.connect(this.#connecting);
    const { address, tls, login, signal } = this.#options;
    const call = { signal, timeoutMs: TIMEOUT_MS };
    const target = { tls, ...login, addresses: [formatAddress(address)], timeoutMs: TIMEOUT_MS };
    try {
      return await use({ world: { ...processWorld, ...own }, cluster, call, json: false, target });
    } finally {
      await cluster.close();
    }
  }
}

async function hasData(context: Context): Promise<boolean> {
  const { cluster, call } = context;
  const libraries = await cluster.command(['FUNCTION', 'LIST'], { ...call, purpose: 'read' });
  return (Array.isArray(libraries) && libraries.length > 0) || hasKeys(context);
}
