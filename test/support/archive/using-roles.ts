/**
 * A program for a network namespace without a route: writes to a mock of S3 with each kind of role, before and after its first
 * credentials have expired, and prints what happened as JSON.
 */
import '../cloud-guard.ts';

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { S3Bucket } from '../../../src/archive/io/s3/bucket.ts';
import { programFile } from '../processes/program.ts';
import { runTool } from '../processes/tools.ts';
import { MockAws, type Role, ROLES } from './mock-aws.ts';
import { BUCKET } from './programs.ts';

const dir = mkdtempSync(join(tmpdir(), 'piazza-roles-'));
const guarded = { ...process.env };

async function use(role: Role | undefined, variables: object = {}): Promise<object> {
  const aws = new MockAws();
  await aws.start();
  for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
  Object.assign(process.env, guarded, role && aws.environmentFor(role, dir), variables);
  const bucket = new S3Bucket({
    bucket: BUCKET,
    prefix: '',
    endpoint: new URL(aws.endpoint),
    region: 'eu-west-1',
    env: process.env,
    signal: new AbortController().signal,
    sleep: () => Promise.resolve(),
    complain: console.error,
  });
  try {
    for (const name of ['first', 'second']) await bucket.put(name, Buffer.from(name));
    const issuedAtFirst = aws.issued.size;
    for (const id of aws.issued.keys()) aws.issued.set(id, 0);
    await bucket.put('after the expiry', Buffer.alloc(1));
    return { objects: aws.objects.size, issued: [issuedAtFirst, aws.issued.size] };
  } catch (error) {
    return { error: error.message };
  } finally {
    await aws.kill();
  }
}

/** The built program loads AWS' library in another way than the source does. */
async function list(): Promise<string> {
  const aws = new MockAws();
  await aws.start();
  Object.assign(process.env, aws.environmentFor('web identity', dir));
  const place = ['--from', `s3://${BUCKET}`, '--endpoint', aws.endpoint];
  const { err } = await runTool(process.execPath, [programFile('piazza-archive'), 'list', ...place]);
  await aws.kill();
  return err;
}

const results = {};
for (const role of [...ROLES, undefined]) results[role ?? 'none'] = await use(role);
results['program'] = { error: await list() };
results['refused'] = await use('container', { AWS_CONTAINER_AUTHORIZATION_TOKEN: 'wrong' });
rmSync(dir, { recursive: true });
console.log(JSON.stringify(results));
