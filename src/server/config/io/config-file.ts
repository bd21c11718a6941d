/**
 * The `redis.conf` of a machine, as CONFIG REWRITE writes it (`redis/session/config/rewrites.ts`).
 *
 * The file `rewritten` in the machine's folder has the version of the last rewrite, and the names of its settings. It is written
 * second, so after a crash between the two the rewrite is only repeated.
 */
import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';

import type { Log } from '../../../common/io/log.ts';
import { plainBytes, savedLike } from '../../../common/io/plain-text.ts';
import type { DeclaredUsers } from '../../../common/message/servers.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import {
  type ConfigFile,
  type Named,
  NO_REWRITE,
  type Rewrite,
} from '../../../redis/session/config/rewrites.ts';
import { normalFormsOf, type Settings } from '../../../redis/session/config/settings.ts';
import type { Accounts } from '../../../redis/users/accounts.ts';
import { ABOUT_USERS, knownAmong, rewritten, userValuesOf, valuesIn } from '../rewriting.ts';
import type { Setup } from '../setup.ts';
import type { MainFile } from './command-line.ts';
import { FILE_BYTES_MAX } from './files.ts';
import { replaceFile } from './replacement.ts';

interface RedisConfDeps {
  /** With which the machine has started. */
  readonly setup: Setup;
  readonly home: string;
  readonly settings: Settings;
  readonly accounts: Accounts;
  /** It goes by what the configurations say of the users whenever a machine starts (protocol, S4). */
  readonly coordination: { adoptUsers(users: DeclaredUsers): void };
  readonly log: Log;
}

export class RedisConf implements ConfigFile {
  readonly last: Rewrite;
  readonly #file: MainFile;
  readonly #deps: RedisConfDeps;
  readonly #record: string;
  /** By the file as it was last read or written. */
  #setup: Setup;

  constructor(file: MainFile, deps: RedisConfDeps) {
    this.#file = file;
    this.#deps = deps;
    this.#record = join(deps.home, 'rewritten');
    this.#setup = deps.setup;
    this.last = lastRewriteIn(this.#record, deps.setup);
  }

  valuesInForce(): readonly Named[] {
    const { settings, accounts } = this.#deps;
    const earlier = normalFormsOf(settings.rewrites.latest.values).map(([name]) => name);
    const names = new Set([...earlier, ...settings.changedNames, 'maxmemory', 'maxmemory-policy']);
    return [
      ...Array.from(names, (name) => [name, settings.shownOf(name)] as const),
      ...userValuesOf(this.#setup, accounts, settings.passwords.inForceFor(accounts)),
    ];
  }

  write({ version, values: all }: Rewrite): string | undefined {
    const values = knownAmong(all);
    const { log } = this.#deps;
    try {
      this.#edit(values);
      replaceFile(this.#record, Buffer.from(`${[version, ...values.map(([name]) => name)].join(' ')}\n`));
      log.info(`CONFIG REWRITE: ${this.#file.path} has the settings in force`);
      return undefined;
    } catch (error) {
      log.warn(`CONFIG REWRITE has failed: ${messageOf(error)}`);
      return messageOf(error);
    }
  }

  /** @throws an Error for a person, which has no value of any setting. */
  #edit(values: readonly Named[]): void {
    const { path, bytes } = contentOf(this.#file.path);
    const before = this.#file.setupWith(bytes);
    const said = 'complaints' in before ? undefined : valuesIn(before);
    const changed = values.filter(([name, value]) => said?.get(name) !== value);
    if (changed.length === 0) return;
    const text = rewritten(plainBytes(bytes).toString('latin1'), changed);
    const fresh = savedLike(bytes, Buffer.from(text, 'latin1'));
    if (fresh.length > FILE_BYTES_MAX) throw new Error('it would be too large: move the users to an aclfile');
    const after = this.#file.setupWith(fresh);
    const known = 'complaints' in before ? before.complaints.length : 0;
    if ('complaints' in after && after.complaints.length > known)
      throw new Error(`the server would not start with it: ${after.complaints.join('; ')}`);
    replaceFile(path, fresh);
    if ('complaints' in after) return;
    this.#setup = after;
    const { usersChange } = after.config;
    const hasUsers = changed.some(([name]) => ABOUT_USERS.includes(name));
    if (hasUsers && usersChange !== undefined) this.#deps.coordination.adoptUsers(usersChange);
  }
}

/** Behind any link. As in Redis, a file that was deleted is made anew. */
function contentOf(path: string): { readonly path: string; readonly bytes: Buffer } {
  try {
    return { path: realpathSync(path), bytes: readFileSync(path) };
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
    return { path, bytes: Buffer.alloc(0) };
  }
}

function lastRewriteIn(record: string, setup: Setup): Rewrite {
  const [digits = '', ...names] = contentOf(record).bytes.toString('latin1').trim().split(' ');
  if (!/^\d{1,15}$/.test(digits)) return NO_REWRITE;
  return { version: Number(digits), values: [...valuesIn(setup)].filter(([name]) => names.includes(name)) };
}
