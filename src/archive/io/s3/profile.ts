/**
 * Reads AWS settings from the usual places: the environment, and a profile in `~/.aws/config` and `~/.aws/credentials`.
 */
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

import { decodeText } from '../../../common/io/plain-text.ts';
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

/** Whether a boolean setting is true. Its variable `AWS_…` overrides the profile. */
export const isOn = (name: string, env: Env, profile: Profile): boolean =>
  (variableIn(env, `AWS_${name.toUpperCase()}`) ?? profile.get(name))?.toLowerCase() === 'true';

/** The current profile's settings, overridden by its `services` section. Both files are reread on every call. */
export function profileOf(env: Env): Profile {
  const name = variableIn(env, 'AWS_PROFILE') ?? 'default';
  const config = textOf(variableIn(env, 'AWS_CONFIG_FILE'), 'config');
  const profile = new Map([
    ...settingsIn(config, name),
    ...settingsIn(textOf(variableIn(env, 'AWS_SHARED_CREDENTIALS_FILE'), 'credentials'), name),
  ]);
  const services = isOn('ignore_configured_endpoint_urls', env, profile)
    ? undefined
    : profile.get('services');
  return services === undefined
    ? profile
    : new Map([...profile, ...settingsIn(config, `services ${services}`)]);
}

function textOf(named: string | undefined, usual: string): string {
  try {
    return decodeText(readFileSync(named ?? join(homedir(), '.aws', usual)));
  } catch (error) {
    const code = codeOf(error) ?? '';
    if (named === undefined ? ABSENT.includes(code) : code === 'ENOENT') return '';
    throw new ArchiveError(`the ${usual} file of AWS cannot be read: ${messageOf(error)}`);
  }
}

/** AWS' command line puts a name with blanks in quotes, and takes any name so. */
const HEADING = /^\s*\[\s*(?:profile\s+|(services)\s+)?(["']?)(.*?)\2\s*\]/;
const SETTING = /^(\s*)(\w+)\s*=(?:\s*((?![#;](?:\s|$))\S.*?))?(?:\s+[#;].*|\s*)$/;

function* linesOf(text: string, wanted: string): Iterable<string> {
  let section = '';
  for (const line of text.split(/\r\n?|\n/)) {
    const [, kind, , name] = HEADING.exec(line) ?? [];
    if (name !== undefined) section = kind === undefined ? name : `${kind} ${name}`;
    if (section === wanted) yield line;
  }
}

const NO_SERVICE = { name: 's3', indent: -1 };

/** A name without a value begins the indented settings of one service. Only those of `s3` are taken. */
function settingsIn(text: string, section: string): Profile {
  const values = new Map<string, string>();
  let service = NO_SERVICE;
  for (const line of linesOf(text, section)) {
    const [, blanks = '', name, value] = SETTING.exec(line) ?? [];
    if (name === undefined) continue;
    if (blanks.length <= service.indent) service = NO_SERVICE;
    if (value !== undefined && service.name === 's3') values.set(name.toLowerCase(), value);
    if (value === undefined && service === NO_SERVICE)
      service = { name: name.toLowerCase(), indent: blanks.length };
  }
  return values;
}
