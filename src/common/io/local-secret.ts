/**
 * The secrets that servers make for themselves, so that a cluster on one machine can take a password at any time.
 *
 * A `coordination-server --with-slaves` keeps its secret in the file `local-secret` beside its `--dir`. Further
 * servers on loopback whose directories lie there, too, use that file unless they have a `--secret-file`.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { isLoopback } from '../address.ts';
import { kept } from './kept-file.ts';

const SECRET_BYTES = 32;

/** Writes a random secret into the file, unless the file exists. */
export const makeSecret = (file: string): void =>
  void kept(file, () => randomBytes(SECRET_BYTES).toString('base64'));

export const localSecretOf = (dir: string): string => join(dirname(resolve(dir)), 'local-secret');

interface SecretSettings {
  readonly host: string;
  readonly dir: string;
  readonly secretFile: string | undefined;
}

/** The settings, with the local secret if they name no other. Throws if another user could have planted that file. */
export function withLocalSecret<Config extends SecretSettings>(config: Config): Config {
  const file = localSecretOf(config.dir);
  if (config.secretFile !== undefined || !isLoopback(config.host) || !existsSync(file)) return config;
  const { uid } = statSync(file);
  if (uid !== (process.getuid?.() ?? uid))
    throw new Error(`${file} belongs to another user: if you trust it, start with --secret-file ${file}`);
  return { ...config, secretFile: file };
}
