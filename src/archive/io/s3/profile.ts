/**
 * Reads AWS settings from the usual places: the environment, and a profile in `~/.aws/config` and `~/.aws/credentials`.
 */
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

import { plainBytes } from '../../../common/io/plain-text.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import { ArchiveError } from '../../error.ts';

export type Env = Readonly<Record<string, string | undefined>>;

/** Settings by lower-case name. Those nested under `s3` are flattened into the same map. */
export type Profile = ReadonlyMap<string, string>;

/** Errors that are treated as a missing file. A service account often has no home directory, or cannot read it. */
const ABSENT = ['ENOENT', 'ENOTDIR', 'EACCES'];

/** The first non-empty variable, trimmed: a value from a Kubernetes Secret often ends in a line break. */
export function variableIn(env: Env, ...names: readonly string[]): string | undefined {
  return names.map((name) => env[name]?.trim()).find((value) => value !== undefined && value !== '');
}

/** The current profile's settings. Both files are reread on every call. */
export function profileOf(env: Env): Profile {
  const name = variableIn(env, 'AWS_PROFILE') ?? 'default';
  return new Map([
    ...settingsIn(textOf(variableIn(env, 'AWS_CONFIG_FILE'), 'config'), name),
    ...settingsIn(textOf(variableIn(env, 'AWS_SHARED_CREDENTIALS_FILE'), 'credentials'), name),
  ]);
}

function textOf(named: string | undefined, usual: string): string {
  try {
    return plainBytes(readFileSync(named ?? join(homedir(), '.aws', usual))).toString();
  } catch (error) {
    const code = codeOf(error) ?? '';
    if (named === undefined ? ABSENT.includes(code) : code === 'ENOENT') return '';
    throw new ArchiveError(`the ${usual} file of AWS cannot be read: ${messageOf(error)}`);
  }
}

function settingsIn(text: string, profile: string): Profile {
  const values = new Map<string, string>();
  let section = '';
  for (const line of text.split(/\r\n?|\n/)) {
    section = /^\s*\[\s*(?:profile\s+)?(.*?)\s*\]/.exec(line)?.[1] ?? section;
    const [, name, value] = /^\s*(\w+)\s*=\s*(\S.*?)(?:\s+[#;].*|\s*)$/.exec(line) ?? [];
    if (section === profile && name !== undefined && value !== undefined)
      values.set(name.toLowerCase(), value);
  }
  return values;
}
