/**
 * A server's data folder, `piazza-server` in `--dir`:
 *
 *     id              the slave's id, which survives a change of host name or address
 *     joined          the server's entry in `--servers`, and the host on which it joined (`../joining.ts`)
 *     secret          only without `--servers` and `--secret-file`: a generated secret for the internal ports
 *     saved           which dumps this server has written (`gateway/io/saving/saved-files.ts`)
 *     unwritten       only until a lone server has seen a write (`../loading/io/unwritten-mark.ts`)
 *     loaded          a checksum of the append-only files that were loaded (`../loading/io/later-files.ts`)
 *     rewritten       the version of the last CONFIG REWRITE (`../config/io/config-file.ts`)
 *     coordination/   slave/
 */
import { existsSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';

import type { Address } from '../../common/address.ts';
import type { ServerConfig } from '../../common/config/schema.ts';
import { isName } from '../../common/ids.ts';
import type { Log } from '../../common/io/log.ts';
import { keep, kept } from '../../common/io/kept-file.ts';
import { makeSecret } from '../../common/io/local-secret.ts';
import { uniqueNameOf } from '../../common/io/slave-names.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { type Joining, parseJoining } from '../joining.ts';
import { type Machine, serversOf } from '../parts.ts';
import { makeDirectory } from '../../storage/io/node-files.ts';

export const homeOf = ({ dir }: ServerConfig): string => resolve(dir, 'piazza-server');

/** Creates the machine's folder, id and secret if they are missing. Throws with a message for the user on failure. */
export function settle(config: ServerConfig, entry: Address | undefined): Machine {
  const home = homeOf(config);
  try {
    makeDirectory(home, 0o700);
    const own = entry ?? { host: hostname(), port: config.port };
    const name = (): string => uniqueNameOf(own, serversOf(config));
    const found = kept(join(home, 'id'), name);
    // Regenerate an invalid id. If the result is wrong, it is later corrected from the copy in the slave's store.
    const id = isName(found) ? found : keep(join(home, 'id'), name());
    if (entry !== undefined || config.secretFile !== undefined)
      return { id, home, entry, secretFile: config.secretFile };
    const secretFile = join(home, 'secret');
    makeSecret(secretFile);
    return { id, home, entry, secretFile };
  } catch (error) {
    throw new Error(`cannot use ${home} (${messageOf(error)}): choose another directory with --dir`, {
      cause: error,
    });
  }
}

/** Whether this directory's id was derived from the given entry of `--servers`. */
export function isEntryOfId(config: ServerConfig, entry: Address): boolean {
  const file = join(homeOf(config), 'id');
  return existsSync(file) && readFileSync(file, 'utf8').trim() === uniqueNameOf(entry, serversOf(config));
}

/** Reads the file `joined`. Returns undefined if it is missing or unreadable. */
export function keptJoining(config: ServerConfig, log: Log): Joining | undefined {
  const file = join(homeOf(config), 'joined');
  try {
    return existsSync(file) ? parseJoining(readFileSync(file, 'utf8')) : undefined;
  } catch (error) {
    log.warn(`${file} cannot be read, so this start may need DNS: ${messageOf(error)}`);
    return undefined;
  }
}

export function keepJoining(config: ServerConfig, joining: Joining, log: Log): void {
  const file = join(homeOf(config), 'joined');
  try {
    keep(file, JSON.stringify(joining));
  } catch (error) {
    log.warn(`${file} cannot be written, so a restart may need DNS: ${messageOf(error)}`);
  }
}

/** Rewrites an `id` file that was damaged or lost. */
export const correctId = (home: string, id: string): void => void keep(join(home, 'id'), id);
