/**
 * Rewrites this server's `redis.conf` for CONFIG REWRITE (`redis/settings/rewrites.ts`).
 *
 * The file `rewritten` in the server's data folder holds the version of the last rewrite, and the names of the settings
 * that it wrote. That file is written after `redis.conf`, so a newer `redis.conf` means that somebody else has edited
 * it.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { wallNow } from '../../../common/io/clock.ts';
import type { Log } from '../../../common/io/log.ts';
import { plainBytes } from '../../../common/io/plain-text.ts';
import { contentOf, keepText, replaceFile } from '../../../common/io/replacement.ts';
import { type Maxmemory, maxmemoryOf, type RewriteStep } from '../../../common/maxmemory.ts';
import type { UsersStep } from '../../../common/users-notes.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import {
  type ConfigFile,
  type Done,
  type Named,
  NO_REWRITE,
  type Rewrite,
} from '../../../redis/settings/rewrites.ts';
import { normalFormsOf, OF_CLUSTER, type Settings } from '../../../redis/settings/settings.ts';
import type { Accounts } from '../../../redis/acl/accounts.ts';
import { followersOf } from '../../parts.ts';
import { rewritten, userValuesOf, valuesIn, writtenUsersOf } from '../rewriting.ts';
import type { Setup } from '../setup.ts';
import type { MainFile } from './command-line.ts';
import { FILE_BYTES_MAX } from './files.ts';

interface RedisConfDeps {
  /** The parsed configuration with which the server started. */
  readonly setup: Setup;
  readonly home: string;
  readonly settings: Settings;
  readonly accounts: Accounts;
  /**
   * The local coordination server. It must be notified of rewrites, or it would take the rewritten users and
   * `maxmemory` for an operator's edit (protocol, S4 and M8).
   */
  readonly coordination: {
    noteUsers(step: UsersStep): Promise<void>;
    noteRewrite(step: RewriteStep): Promise<void>;
  };
  readonly log: Log;
}

export class RedisConf implements ConfigFile {
  readonly last: Rewrite;
  readonly #file: MainFile;
  readonly #deps: RedisConfDeps;
  readonly #record: string;
  /** The parsed configuration, according to the file as last read or written. */
  #setup: Setup;

  constructor(file: MainFile, deps: RedisConfDeps) {
    this.#file = file;
    this.#deps = deps;
    this.#record = join(deps.home, 'rewritten');
    this.#setup = deps.setup;
    this.last = lastRewriteIn(this.#record, deps.setup);
  }

  rewriteAfter(latest: Rewrite): Omit<Rewrite, 'recordVersion'> {
    const version = Math.max(latest.version + 1, Math.floor(wallNow()));
    return { version, values: this.#inForce(this.#namesFor(latest)) };
  }

  isEditedAfter({ version }: Rewrite): boolean {
    const { path } = this.#file;
    const { log } = this.#deps;
    try {
      if (changedAtMs(path) <= Math.max(version, changedAtMs(this.#record))) return false;
      log.info(`${path} is newer than the last CONFIG REWRITE, and stays as it is`);
    } catch (error) {
      log.warn(`CONFIG REWRITE leaves ${path} as it is: ${messageOf(error)}`);
    }
    return true;
  }

  write(rewrite: Rewrite, done: Done, isOwn = false): void {
    void this.#write(rewrite, isOwn).then(done);
  }

  async #write(rewrite: Rewrite, isOwn: boolean): Promise<string | undefined> {
    const { log } = this.#deps;
    const values = this.#valuesOf(rewrite);
    const names = values.map(([name]) => name);
    try {
      await this.#edit(values, rewrite.recordVersion, isOwn);
      await keepText(this.#record, `${[rewrite.version, ...names].join(' ')}\n`);
      log.info(`CONFIG REWRITE: ${this.#file.path} is written`);
      return undefined;
    } catch (error) {
      log.warn(`CONFIG REWRITE has failed: ${messageOf(error)}`);
      return messageOf(error);
    }
  }

  /**
   * The names of the settings to rewrite. Settings that came from another server, perhaps of a newer version, are
   * omitted if this server could not start with them.
   */
  #namesFor({ values }: Rewrite): readonly string[] {
    return [
      ...new Set([...normalFormsOf(values).map(([name]) => name), ...this.#deps.settings.changedNames]),
    ];
  }

  /**
   * The values to write. They exclude any CONFIG SET that came after the CONFIG REWRITE, so that all servers write the
   * same values.
   */
  #valuesOf({ values }: Rewrite): readonly Named[] {
    const { settings } = this.#deps;
    return normalFormsOf(values).map(([name, value]) => [
      name,
      settings.takes(name, value) ? value : settings.shownOf(name),
    ]);
  }

  #inForce(names: readonly string[]): readonly Named[] {
    return names.map((name) => [name, this.#deps.settings.shownOf(name)]);
  }

  /** Updates the config file. Rejects with a user-facing message, which never contains a setting's value. */
  async #edit(wanted: readonly Named[], writtenAt: number, isOwn: boolean): Promise<void> {
    const { settings, accounts, coordination } = this.#deps;
    const { path, bytes } = await contentOf(this.#file.path);
    const before = this.#file.setupWith(bytes);
    const said = 'complaints' in before ? undefined : valuesIn(before);
    const users = userValuesOf(this.#setup, accounts, settings.passwords.inForceFor(accounts));
    const values = [...wanted, ...this.#inForce(OF_CLUSTER), ...users];
    const changed = values.filter(([name, value]) => said?.get(name) !== value);
    const text = rewritten(plainBytes(bytes, path).toString('latin1'), changed);
    const fresh = changed.length === 0 ? bytes : Buffer.from(text, 'latin1');
    if (fresh.length > FILE_BYTES_MAX)
      throw new Error('the config file would be too large: move the users to an aclfile');
    const after = this.#file.setupWith(fresh);
    this.#check(after, 'complaints' in before ? before.complaints.length : 0, wanted);
    const settled = { options: this.#maxmemoryAtStart(after), writtenAt };
    const written = 'complaints' in after ? undefined : writtenUsersOf(after, accounts);
    const note = written && { users: written, savedAt: isOwn ? writtenAt : undefined };
    if (changed.length > 0) {
      if (note !== undefined) await coordination.noteUsers({ kind: 'writing', ...note });
      await coordination.noteRewrite({ kind: 'writing', settled });
      await this.#replace(path, fresh);
      if (!('complaints' in after)) this.#setup = after;
    }
    if (note !== undefined) await coordination.noteUsers({ kind: 'written', ...note });
    await coordination.noteRewrite({ kind: 'written', settled });
  }

  /**
   * The `maxmemory` settings that the next start will use. The command line overrides the file. A file with errors is
   * assumed to hold the current settings once it is fixed.
   * @throws an Error with a message for the user.
   */
  #maxmemoryAtStart(after: ReturnType<MainFile['setupWith']>): Maxmemory {
    if (!('complaints' in after)) return maxmemoryOf(after.config);
    const mended = this.#file.setupWith(Buffer.from(rewritten('', this.#inForce(OF_CLUSTER)), 'latin1'));
    if ('complaints' in mended) throw new Error(`mend the file first: ${after.complaints.join('; ')}`);
    return maxmemoryOf(mended.config);
  }

  /**
   * Checks that the server could start with the rewritten file. `known` is the number of errors that the file already
   * had.
   * @throws an Error with a message for the user.
   */
  #check(after: ReturnType<MainFile['setupWith']>, known: number, values: readonly Named[]): void {
    if ('complaints' in after && after.complaints.length > known)
      throw new Error(`the server would not start with it: ${after.complaints.join('; ')}`);
    // At startup, a `min-replicas-to-write` above the number of followers is refused, or raises the replica count.
    const wanted = this.#deps.settings.tuningWith(values).replicasToWrite ?? 0;
    if (wanted > followersOf(this.#deps.setup.config))
      throw new Error(`min-replicas-to-write ${wanted} is more than there are replicas: lower it first`);
  }

  /**
   * Replaces the config file. After an error, checks whether the file was replaced anyway, as it is when only the
   * directory's fsync has failed.
   */
  async #replace(path: string, fresh: Buffer): Promise<void> {
    try {
      await replaceFile(path, fresh);
    } catch (error) {
      if (!(await contentOf(path)).bytes.equals(fresh)) {
        await this.#deps.coordination.noteUsers({ kind: 'failed' });
        await this.#deps.coordination.noteRewrite({ kind: 'failed' });
      }
      throw error;
    }
  }
}

/** A file's modification time, or 0 if it is missing. As in Redis, a deleted `redis.conf` is recreated. */
const changedAtMs = (path: string): number =>
  Math.floor(statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0);

function lastRewriteIn(record: string, setup: Setup): Rewrite {
  const [digits = '', ...names] = (existsSync(record) ? readFileSync(record, 'latin1') : '')
    .trim()
    .split(' ');
  if (!/^\d{1,15}$/.test(digits)) return NO_REWRITE;
  const values = normalFormsOf([...valuesIn(setup)].filter(([name]) => names.includes(name)));
  return { ...NO_REWRITE, version: Number(digits), values };
}
