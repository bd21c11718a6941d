/** `piazza-archive` and the S3 servers that it is tried with, as real processes on loopback. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { AwsClient } from 'aws4fetch';

import { freePort } from '../processes/free-port.ts';
import { Program, programFile, STATUS_POLL_MS, until } from '../processes/program.ts';
import type { LaterServer } from '../processes/real-redis.ts';
import { runTool, type ToolEnd } from '../processes/tools.ts';

export const CREDENTIALS = { AWS_ACCESS_KEY_ID: 'archiver', AWS_SECRET_ACCESS_KEY: 'only-for-tests' };

const VARIABLES = Object.entries(CREDENTIALS).map((pair) => pair.join('='));

export const runArchive = (...args: readonly string[]): Promise<ToolEnd> =>
  runTool('env', [...VARIABLES, process.execPath, programFile('piazza-archive'), ...args], {
    withinMs: 600_000,
  });

export const startArchiverWith = (credentials: object, ...args: readonly string[]): Program =>
  new Program('piazza-archive', ['run', ...args], { ...process.env, ...credentials });

export const startArchiver = (...args: readonly string[]): Program => startArchiverWith(CREDENTIALS, ...args);

/** Resolves with its output. */
export async function archiveOutput(...args: readonly string[]): Promise<string> {
  const { status, out, err } = await runArchive(...args);
  if (status !== 0) throw new Error(`piazza-archive ${args.join(' ')} ended with ${status}: ${out}${err}`);
  return out;
}

/** `from`: the options that name the archive. */
export async function intervalsOf(from: readonly string[]): Promise<readonly { from: number; to: number }[]> {
  const { restorable } = JSON.parse((await runArchive('list', '--json', ...from)).out);
  return restorable.map((one) => ({ from: Date.parse(one.from), to: Date.parse(one.to) }));
}

/** Until the cluster has heard that this time can be restored. */
export const untilArchived = (
  client: { call(...args: string[]): Promise<unknown> },
  archiver: Pick<Program, 'tail'>,
  time = Date.now(),
): Promise<void> =>
  until(
    'archived',
    async () => JSON.parse(String(await client.call('PIAZZA', 'STATUS'))).archive.upTo >= time,
    { pollMs: STATUS_POLL_MS, now: () => archiver.tail },
  );

/** `.ci/run` installs MinIO from conda-forge, and names it in `MINIO_SERVER`. */
export function minio(): LaterServer {
  const program = process.env['MINIO_SERVER'] ?? 'minio';
  return { name: 'MinIO', program: spawnSync(program, ['--version']).status === 0 ? program : undefined };
}

export const BUCKET = 'backups';

const LOCK =
  '<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>' +
  '<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>';

export class S3Server {
  readonly #dir = mkdtempSync(join(tmpdir(), 'piazza-s3-'));
  readonly #program: string;
  #ports: number[] = [];
  #child: ChildProcess | undefined;
  readonly #isLocked: boolean;

  /** MinIO's `minio`, or SeaweedFS' `weed`. `isLocked`: the bucket keeps versions, and Object Lock holds each for a day. */
  constructor(program: string, isLocked = false) {
    this.#program = program;
    this.#isLocked = isLocked;
    process.once('exit', () => this.#child?.kill('SIGKILL'));
  }

  get endpoint(): string {
    return `http://127.0.0.1:${this.#ports[0]}`;
  }

  /** Also after a kill. It has the bucket when this resolves. */
  async start(): Promise<void> {
    while (this.#ports.length < 8) this.#ports.push(await freePort());
    const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = CREDENTIALS;
    const own = { MINIO_ROOT_USER: accessKeyId, MINIO_ROOT_PASSWORD: secretAccessKey };
    const env = { ...process.env, ...CREDENTIALS, ...own, MINIO_BROWSER: 'off', MINIO_UPDATE: 'off' };
    this.#child = spawn(this.#program, this.#args, { env, stdio: 'ignore', cwd: this.#dir });
    const client = new AwsClient({ accessKeyId, secretAccessKey, service: 's3', retries: 0 });
    await until('a bucket', async () => {
      const headers = this.#isLocked ? { 'x-amz-bucket-object-lock-enabled': 'true' } : {};
      const { status } = await client.fetch(`${this.endpoint}/${BUCKET}`, { method: 'PUT', headers });
      return status === 200 || status === 409;
    });
    if (!this.#isLocked) return;
    const headers = { 'content-md5': createHash('md5').update(LOCK).digest('base64') };
    const url = `${this.endpoint}/${BUCKET}?object-lock`;
    const response = await client.fetch(url, { method: 'PUT', headers, body: LOCK });
    if (!response.ok) throw new Error(`no Object Lock: ${await response.text()}`);
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.#dir, { recursive: true, force: true });
  }

  get #args(): readonly string[] {
    if (!this.#program.endsWith('weed'))
      return ['server', '--quiet', '--address', `127.0.0.1:${this.#ports[0]}`, this.#dir];
    const names = ['s3', 'master', 'volume', 'filer'].flatMap((part) => [
      `${part}.port`,
      `${part}.port.grpc`,
    ]);
    const ports = names.map((name, at) => `-${name}=${this.#ports[at]}`);
    return [
      'server',
      '-s3',
      `-dir=${this.#dir}`,
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
      '-master.telemetry=false',
      ...ports,
    ];
  }
}
