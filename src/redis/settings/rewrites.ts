/**
 * Cluster-wide CONFIG REWRITE (protocol, M8). Every server writes the same settings into its own config file:
 *
 *     REWRITE ─► this machine's file ─► a rewrite with a new version ─► every other machine, also one that returns later
 *                                                                        └─► its file, unless that was edited afterwards
 *
 * ACL users and `maxmemory` are not sent with a rewrite. Each server takes them from the *record*: a versioned copy of
 * these settings that it receives from the cluster's leader.
 *
 * Invariants: only one file write runs at a time, and none starts before the record has been received.
 */
import { Failure, OK, type Reply } from '../../common/reply.ts';
import { echoing } from '../resp/errors.ts';

export type Named = readonly [name: string, value: string];

export interface Rewrite {
  /** The time of the CONFIG REWRITE in ms, raised if necessary to exceed the previous rewrite's version. */
  readonly version: number;
  /** The record version at the time of the rewrite. A server with an older record waits before it writes. */
  readonly recordVersion: number;
  /** The settings to write, in case a machine has missed their CONFIG SET. Excludes what is in the cluster's record. */
  readonly values: readonly Named[];
}

export const NO_REWRITE: Rewrite = { version: 0, recordVersion: 0, values: [] };

/** Called when a write ends, with the reason if it failed. */
export type Done = (failure: string | undefined) => void;

/** The `redis.conf` of a machine. */
export interface ConfigFile {
  /** The last rewrite before this process started, with the values of the current server configuration. */
  readonly last: Rewrite;
  /** Makes a new rewrite from the settings in force, for a client of this machine. */
  rewriteAfter(latest: Rewrite): Omit<Rewrite, 'recordVersion'>;
  /** Whether the file has been edited since the given rewrite. */
  isEditedAfter(rewrite: Rewrite): boolean;
  /**
   * Writes the values of `rewrite`, and the users and `maxmemory` of the cluster's record at `recordVersion`. `isOwn`:
   * a client of this machine has asked for it. Only that write saves the users, since a later one may find others (S4).
   */
  write(rewrite: Rewrite, done: Done, isOwn: boolean): void;
}

/** The maximum number of waiting rewrites; more get an error. A disk may hang while clients keep asking. */
const WAITING_MAX = 10_000;

const TOO_MANY = 'too many rewrites are waiting';
const NOT_HEARD = "this machine has not received the cluster's users and maxmemory yet";

export const noFile = new Failure('ERR The server is running without a config file');

export const replyOfRewrite = (failure: string | undefined): Reply =>
  failure === undefined ? OK : echoing(`ERR Rewriting config file: ${failure}`);

export class ConfigRewrites {
  /** Called with each newly seen rewrite, to broadcast it to all servers. */
  onNew: (rewrite: Rewrite) => void = () => undefined;
  #latest = NO_REWRITE;
  /** The version of the last rewrite that was written here, has failed, or was older than the file. */
  #handled = 0;
  /** The version of the record in force here; -1 until the first record arrives. */
  #recordVersion = -1;
  #file: ConfigFile | undefined;
  #isWriting = false;
  /** The local clients and the other machines that wait for the next write. */
  readonly #clients: Done[] = [];
  readonly #machines: Done[] = [];
  readonly #adopt: (values: readonly Named[]) => void;

  /** `adopt` puts values into force as if the server had started with them. */
  constructor(adopt: (values: readonly Named[]) => void) {
    this.#adopt = adopt;
  }

  get latest(): Rewrite {
    return this.#latest;
  }

  get hasFile(): boolean {
    return this.#file !== undefined;
  }

  /** Attaches this machine's file, and applies any rewrite that another machine has announced already. */
  attach(file: ConfigFile): void {
    this.#file = file;
    this.#handled = file.last.version;
    this.#announce(file.last);
    this.#goOn();
  }

  /** Notes that this version of the record is now in force here. */
  learnRecord(version: number): void {
    this.#recordVersion = version;
    this.#goOn();
  }

  heard(rewrite: Rewrite): void {
    this.#announce(rewrite);
    this.#goOn();
  }

  /** Rewrites the file for a local client. The other machines are told once it is written. */
  rewrite(done: Done): void {
    if (this.#isInformed) this.#wait(this.#clients, done);
    else done(NOT_HEARD);
  }

  /**
   * Writes the latest rewrite to this machine's file, at the request of the machine that is running CONFIG REWRITE.
   * That command is still in progress, so the file is written even if its timestamp suggests a later manual edit.
   */
  follow(done: Done): void {
    this.#wait(this.#machines, done);
  }

  get #isInformed(): boolean {
    return this.#recordVersion >= this.#latest.recordVersion;
  }

  #wait(queue: Done[], done: Done): void {
    if (!this.hasFile) return done('it is running without a config file');
    if (queue.length >= WAITING_MAX) return done(TOO_MANY);
    queue.push(done);
    this.#goOn();
  }

  #goOn(): void {
    const file = this.#file;
    if (file === undefined || this.#isWriting || !this.#isInformed) return;
    if (!this.#followsLatest(file) && this.#clients.length > 0) this.#writeNew(file);
  }

  /** Writes the latest known rewrite, if that is needed. Returns whether a write has begun. */
  #followsLatest(file: ConfigFile): boolean {
    const rewrite = this.#latest;
    const waiting = this.#machines.splice(0);
    const isNew = rewrite.version > this.#handled;
    this.#handled = rewrite.version;
    if (waiting.length === 0 && (!isNew || file.isEditedAfter(rewrite))) return false;
    this.#adopt(rewrite.values);
    this.#write(file, rewrite, waiting, false);
    return true;
  }

  #writeNew(file: ConfigFile): void {
    const rewrite = { ...file.rewriteAfter(this.#latest), recordVersion: this.#recordVersion };
    const share: Done = (failure) => {
      if (failure !== undefined) return;
      this.#handled = rewrite.version;
      this.#announce(rewrite);
    };
    this.#write(file, rewrite, [share, ...this.#clients.splice(0)], true);
  }

  #write(file: ConfigFile, rewrite: Rewrite, waiting: readonly Done[], isOwn: boolean): void {
    this.#isWriting = true;
    file.write(
      { ...rewrite, recordVersion: this.#recordVersion },
      (failure) => {
        for (const done of waiting) done(failure);
        this.#isWriting = false;
        this.#goOn();
      },
      isOwn,
    );
  }

  #announce(rewrite: Rewrite): void {
    if (rewrite.version <= this.#latest.version) return;
    this.#latest = rewrite;
    this.onNew(rewrite);
  }
}
