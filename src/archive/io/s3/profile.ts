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

/** The current profile's settings, overridden by its `services` section. Both files are reread on every call. */
export function profileOf(env: Env): Profile {
  const name = variableIn(env, 'AWS_PROFILE') ?? 'default';
  const config = textOf(variableIn(env, 'AWS_CONFIG_FILE'), 'config');
  const profile = new Map([
    ...settingsIn(config, name),
    ...settingsIn(textOf(variableIn(env, 'AWS_SHARED_CREDENTIALS_FILE'), 'credentials'), name),
  ]);
  const ignores =
    variableIn(env, 'AWS_IGNORE_CONFIGURED_ENDPOINT_URLS') ?? profile.get('ignore_configured_endpoint_urls');
  const services = ignores?.toLowerCase() === 'true' ? undefined : profile.get('services');
  return services === undefined
    ? profile
    : new Map([...profile, ...settingsIn(config, `services ${services}`)]);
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

/** A name without a value begins the indented settings of one service. Only those of `s3` are taken. */
function settingsIn(text: string, wanted: string): Profile {
  const values = new Map<string, string>();
  let section = '';
  let service: { readonly name: string; readonly indent: number } | undefined;
  for (const line of text.split(/\r\n?|\n/)) {
    const heading = /^\s*\[\s*(?:profile\s+)?(.*?)\s*\]/.exec(line)?.[1];
    if (heading !== undefined) [section, service] = [heading.replace(/^services\s+/, 'services '), undefined];
    const [, blanks = '', name, value] =
      /^(\s*)(\w+)\s*=(?:\s*((?![#;](?:\s|$))\S.*?))?(?:\s+[#;].*|\s*)$/.exec(line) ?? [];
    if (section !== wanted || name === undefined) continue;
    if (blanks.length <= (service?.indent ?? -1)) service = undefined;
    if (value === undefined) service ??= { name: name.toLowerCase(), indent: blanks.length };
    else if ((service?.name ?? 's3') === 's3') values.set(name.toLowerCase(), value);
  }
  return values;
}
