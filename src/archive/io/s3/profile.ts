/**
 * Reads AWS settings from the usual places: the environment, and a profile in `~/.aws/config` and `~/.aws/credentials`.
 */
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

import { externalDataInterceptor, loadSharedConfigFiles } from '@smithy/core/config';

import { decodeText } from '../../../common/io/plain-text.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import { ArchiveError } from '../../error.ts';

export type Env = Readonly<Record<string, string | undefined>>;

/** Settings by lower-case name. Those nested under `s3` are flattened into the same map. */
export type Profile = ReadonlyMap<string, string | undefined>;

type Section = Readonly<Record<string, string | undefined>>;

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
export async function profileOf(env: Env): Promise<Profile> {
  const name = variableIn(env, 'AWS_PROFILE') ?? 'default';
  const config = textOf(variableIn(env, 'AWS_CONFIG_FILE'), 'config');
  const credentials = textOf(variableIn(env, 'AWS_SHARED_CREDENTIALS_FILE'), 'credentials');
  const { configFile, credentialsFile } = await loadSharedConfigFiles({
    configFilepath: offerToLoader(config, 'config'),
    filepath: offerToLoader(credentials, 'credentials'),
  });
  const profile = settingsIn({ ...configFile[name], ...credentialsFile[name] });
  if (!profile.has('endpoint_url')) checkEndpointsRead(config, configFile);
  const services = isOn('ignore_configured_endpoint_urls', env, profile)
    ? undefined
    : profile.get('services');
  return services === undefined
    ? profile
    : new Map([...profile, ...settingsIn(configFile[`services.${services}`])]);
}

/** The SDK skips a section whose heading it does not know. The archive would then go to Amazon, instead of that endpoint. */
function checkEndpointsRead(config: string, sections: Readonly<Record<string, Section>>): void {
  const read = new Set(Object.values(sections).flatMap((section) => Object.values(section)));
  for (const [, url] of config.matchAll(/^[ \t]*endpoint_url[ \t]*=[ \t]*([^\s#;]\S*)/gim))
    if (!read.has(url))
      throw new ArchiveError(
        'the config file of AWS has an endpoint_url that its SDK does not read: write each heading once, and exactly as [default], [profile NAME] or [services NAME]',
      );
}

/**
 * Hands a file's text to the SDK's loader, and returns the name under which the loader finds it. By itself, the loader
 * takes a file that is unreadable or in UTF-16 for an empty one, and the archive would go to the wrong server.
 */
function offerToLoader(text: string, usual: string): string {
  const name = `piazza:${usual}`;
  externalDataInterceptor.interceptFile(name, text.replaceAll('\r', '\n'));
  return name;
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

const settingsIn = (section: Section = {}): Profile =>
  new Map(Object.entries(section).map(([name, value]) => [name.toLowerCase().replace(/^s3\./, ''), value]));
