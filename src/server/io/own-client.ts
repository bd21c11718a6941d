/** The commands of `piazza-client`, run by a machine at its own port. They may do everything, also while other clients get LOADING. */
import { rm } from 'node:fs/promises';
import type { ConnectionOptions } from 'node:tls';
import { setTimeout as pause } from 'node:timers/promises';

import type { Context } from '../../client/cli/commands/command.ts';
import { saveDump } from '../../client/cli/commands/backup.ts';
import { databasesToCount, keysIn, listDatabases } from '../../client/cli/backup/databases.ts';
import { realWorld } from '../../client/cli/real-world.ts';
import { run } from '../../client/cli/run.ts';
import { exit, type World } from '../../client/cli/world.ts';
import { type ConnectOptions, PiazzaClient } from '../../client/client.ts';
import { PiazzaError } from '../../client/errors.ts';
import { type Address, formatAddress } from '../../common/address.ts';
import type { Log } from '../../common/io/log.ts';
import { SeldomLine } from '../../common/io/seldom-line.ts';
import type { DumpFile } from '../../gateway/io/backup-child.ts';
import type { OwnLogin } from '../../redis/users/io/passwords.ts';
import { openDumpSink } from '../saving/io/dump-sink.ts';

/** A disk that is busy with the dump may take its time, and nobody sits in front of it. */
const TIMEOUT_MS = 60_000;
const AGAIN_MS = 200;

interface Outcome {
  readonly isDone: boolean;
  readonly said: string;
}

export interface OwnClientOptions {
  readonly address: Address;
  /** How servers connect, if they have a secret: the port may refuse plain text, and ask clients for a certificate. */
  readonly tls: ConnectionOptions | undefined;
  readonly login: OwnLogin;
  readonly signal: AbortSignal;
  readonly log: Log;
}

export class OwnClient {
  readonly #connecting: ConnectOptions;
  readonly #options: OwnClientOptions;
  readonly #trouble: SeldomLine;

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
    this.#trouble = new SeldomLine(log);
  }

  /** Whether there is a key or a function. It asks until the cluster answers. */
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
    return this.#run(['restore', file, '--merge', 'replace']);
  }

  /** Writes to standard output. Like a dump of Redis it has no users, whose passwords its reader may not be allowed to see. */
  backup(): Promise<Outcome> {
    return this.#run(['backup', '-', '--without-users']);
  }

  /** Rejects unless the file is whole, and on disk. */
  async save(file: DumpFile): Promise<void> {
    // A dump begins anew if a partition changes its owner.
    const openSink: World['openSink'] = () => rm(file.path, { force: true }).then(() => openDumpSink(file));
    await this.withContext(({ world, ...rest }) =>
      saveDump({ world: { ...world, openSink }, ...rest }, file.path, file.family),
    );
  }

  async #run(command: readonly string[]): Promise<Outcome> {
    const lines: string[] = [];
    const words = [
      ...command,
      '--connect',
      formatAddress(this.#options.address),
      '--timeout',
      `${TIMEOUT_MS}`,
    ];
    const status = await run(words, { ...this.#world(), complain: (line) => void lines.push(line) });
    return { isDone: status === exit.done, said: lines.join('; ') };
  }

  #world(): World {
    const world = realWorld(this.#options.signal);
    const connect = (): Promise<PiazzaClient> => PiazzaClient.connect(this.#connecting);
    return { ...world, env: {}, terminal: { ...world.terminal, err: false }, connect };
  }

  async withContext<T>(use: (context: Context) => Promise<T>): Promise<T> {
    const cluster = await PiazzaClient.connect(this.#connecting);
    const { address, tls, login, signal } = this.#options;
    const call = { signal, timeoutMs: TIMEOUT_MS };
    const target = { tls, ...login, addresses: [formatAddress(address)], timeoutMs: TIMEOUT_MS };
    try {
      return await use({
        world: this.#world(),
        cluster,
        call,
        json: false,
        database: 0,
        target,
      });
    } finally {
      await cluster.close();
    }
  }
}

async function hasData(context: Context): Promise<boolean> {
  const { cluster, call } = context;
  const libraries = await cluster.command(['FUNCTION', 'LIST'], { ...call, purpose: 'read' });
  if (Array.isArray(libraries) && libraries.length > 0) return true;
  for await (const database of databasesToCount(() => listDatabases(context))) {
    const keys = await keysIn(context, database);
    // Database 0 is always there, so whatever was said of it was no count.
    if (keys === undefined) return database === 0;
    if (keys > 0) return true;
  }
  return false;
}
