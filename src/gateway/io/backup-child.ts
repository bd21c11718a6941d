/** Starts the process that makes a backup (`server/io/backup-process.ts`), and reports its outcome. */
import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';

import type { Address } from '../../common/address.ts';
import { messageOf } from '../../common/util/thrown.ts';
import type { Family } from '../../redis/rdb/header.ts';
import type { OwnLogin } from '../../redis/acl/io/passwords.ts';

/** The number of trailing characters of the process's standard error that are kept for the error message. */
const SAID_CHARACTERS_MAX = 500;

export interface DumpFile {
  /** The file must not exist yet. */
  readonly path: string;
  /** Whether only the server's user may read the file. Otherwise the umask decides, as in Redis. */
  readonly isPrivate: boolean;
  /** The space that must stay free on the file system. */
  readonly spareBytes: number;
  /** Whether the dump is meant for Redis or for Valkey, whose formats differ. */
  readonly family: Family | undefined;
}

/** The only message to the backup process. */
export interface BackupJob {
  readonly address: Address;
  readonly login: OwnLogin;
  readonly secretFile: string | undefined;
  /** Without a file, the dump goes to standard output. */
  readonly file?: DumpFile;
}

/** Streams a backup. Throws at the end if the backup is incomplete. */
export async function* dumpOf(job: BackupJob): AsyncIterable<Buffer> {
  const { child, failure } = start(job);
  try {
    // A stream without an encoding yields Buffers.
    for await (const chunk of child.stdout ?? []) yield chunk as Buffer;
    const why = await failure;
    if (why !== undefined) throw new Error(why);
  } finally {
    // If the consumer has stopped early, this signal makes the process close its snapshots and exit.
    child.kill();
    await failure;
  }
}

/** Settles only when the process has ended. Rejects unless the file is whole, and on disk. */
export async function writeDumpFile(job: Required<BackupJob>, signal: AbortSignal): Promise<void> {
  const { child, failure } = start(job);
  signal.addEventListener('abort', () => child.kill());
  child.stdout?.resume();
  const why = await failure;
  if (why !== undefined) throw new Error(why);
}

function start(job: BackupJob): { child: ChildProcess; failure: Promise<string | undefined> } {
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  const program = fileURLToPath(new URL(`../../server/io/backup-process.${extension}`, import.meta.url));
  const child = fork(program, { stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
  const failure = failureOf(child);
  child.send(job);
  return { child, failure };
}

/** Resolves when the process has ended: with the reason if it failed, otherwise with undefined. */
function failureOf(child: ChildProcess): Promise<string | undefined> {
  let said = '';
  child.stderr?.on(
    'data',
    (chunk: Buffer) => (said = `${said}${chunk.toString()}`.slice(-SAID_CHARACTERS_MAX)),
  );
  return new Promise((resolve) => {
    child.on('error', (error) => resolve(messageOf(error)));
    child.on('close', (status, signal) =>
      resolve(status === 0 ? undefined : said.trim() || `its process has ended with ${status ?? signal}`),
    );
  });
}
