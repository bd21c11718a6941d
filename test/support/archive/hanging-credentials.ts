/**
 * A program for a network namespace without a route: asks a `credential_process` that hangs, until the time is over and until a
 * signal comes, and then one that works. It prints what happened as JSON, and ends only when no such process is left.
 */
import '../cloud-guard.ts';

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { Credentials } from '../../../src/archive/io/s3/credentials.ts';
import { Http } from '../../../src/archive/io/s3/http.ts';

const dir = mkdtempSync(join(tmpdir(), 'piazza-roles-'));
const started = join(dir, 'started');
process.env['AWS_CONFIG_FILE'] = join(dir, 'config');

const use = (command: string): void =>
  writeFileSync(join(dir, 'config'), `[default]\ncredential_process = ${command}\n`);

function credentialsWith(signal: AbortSignal, fetchMsMax?: number): Credentials {
  const http = new Http(signal);
  return new Credentials({
    env: process.env,
    region: 'eu-west-1',
    http,
    signal,
    fetchMsMax,
    complain: console.error,
  });
}

const outcomeOf = (credentials: Credentials): Promise<string> =>
  credentials.keys().then(
    ({ accessKeyId }) => accessKeyId,
    ({ message }: Error) => message,
  );

use(`touch ${started} && exec sleep 300`);
const stopping = new AbortController();
const stopped = outcomeOf(credentialsWith(stopping.signal));
while (!existsSync(started)) await pause(10);
stopping.abort();

const credentials = credentialsWith(new AbortController().signal, 3_000);
const late = await outcomeOf(credentials);
use(`echo '${JSON.stringify({ Version: 1, AccessKeyId: 'id', SecretAccessKey: 'secret' })}'`);
console.log(JSON.stringify({ stopped: await stopped, late, next: await outcomeOf(credentials) }));
rmSync(dir, { recursive: true });
