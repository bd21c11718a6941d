/** Credentials for S3, where the tools of AWS look first: in the environment, or else in a file, which is read again each time. */
import { homedir } from 'node:os';
import { join } from 'node:path';

import { UsageError } from '../../client/errors.ts';
import { readText } from '../../transfer/files/files.ts';
import { ArchiveError } from '../error.ts';

export type Env = Readonly<Record<string, string | undefined>>;

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** A variable that is empty counts as absent. One from a Secret often ends in a line break. */
export function variableIn(env: Env, ...names: readonly string[]): string | undefined {
  return names.map((name) => env[name]?.trim()).find((value) => value !== undefined && value !== '');
}

export async function credentialsIn(env: Env): Promise<Credentials> {
  const given = credentialsOf((name) => variableIn(env, name.toUpperCase()));
  if (given !== undefined) return given;
  const path = variableIn(env, 'AWS_SHARED_CREDENTIALS_FILE') ?? join(homedir(), '.aws', 'credentials');
  const profile = variableIn(env, 'AWS_PROFILE') ?? 'default';
  const lacking = (why: string): ArchiveError =>
    new ArchiveError(`no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (${why})`);
  const text = await readText(path).catch((error: unknown) => {
    throw error instanceof UsageError ? lacking(error.message) : error;
  });
  const values = profileIn(text, profile);
  const found = credentialsOf((name) => values.get(name));
  if (found === undefined) throw lacking(`${path} has none for the profile ${profile}`);
  return found;
}

function credentialsOf(valueOf: (name: string) => string | undefined): Credentials | undefined {
  const accessKeyId = valueOf('aws_access_key_id');
  const secretAccessKey = valueOf('aws_secret_access_key');
  const sessionToken = valueOf('aws_session_token');
  if (accessKeyId === undefined || secretAccessKey === undefined) return undefined;
  if (!/^[!-~]+$/.test(accessKeyId + (sessionToken ?? '')))
    throw new ArchiveError('the access key or session token for S3 has blanks or other odd characters');
  return { accessKeyId, secretAccessKey, ...(sessionToken !== undefined && { sessionToken }) };
}

function profileIn(text: string, profile: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  let section = '';
  for (const line of text.split(/\r\n?|\n/)) {
    section = /^\s*\[(.*?)\]/.exec(line)?.[1]?.trim() ?? section;
    const [, name, value] = /^\s*(\w+)\s*=\s*(\S+)/.exec(line) ?? [];
    if (section === profile && name !== undefined && value !== undefined)
      values.set(name.toLowerCase(), value);
  }
  return values;
}
