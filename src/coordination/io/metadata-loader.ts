/**
 * Prepares the metadata with which this server begins to lead.
 *
 * The server's options change the cluster's settings only if they were edited since its previous run, so a change of
 * leader alone changes nothing (J14). Edits of ACL users count at whichever server they are made (S4). An edited
 * `maxmemory` option is applied by the first leader that this server sees, which may be another server (M8).
 */
import { resolve } from 'node:path';

import type { CoordinationConfig } from '../../common/config/schema.ts';
import { listsOtherServers } from '../../common/config/voter-settings.ts';
import type { Log } from '../../common/io/log.ts';
import { keepOptions, type OwnDirectory } from '../../common/metadata-log/io/own-directory.ts';
import {
  isSameMaxmemory,
  type Maxmemory,
  type MaxmemoryEdit,
  maxmemoryOf,
  NO_MAXMEMORY,
  type RewriteStep,
  type SettledOptions,
} from '../../common/maxmemory.ts';
import type { DeclaredUsers } from '../../common/message/servers.ts';
import type { OrderedStore } from '../../common/store/ordered-store.ts';
import { clusterIn, type ClusterMetadata, type UsersRecord } from '../metadata-log.ts';
import { metadataIn, initialMetadataOf, type InitialMetadata } from './metadata-log-store.ts';
import { fingerprintOf, givenOptionsOf } from './options-fingerprint.ts';
import { refusalOfExposure } from '../../redis/acl/exposure.ts';
import { isOpen, linesOf, type Users, usersFrom } from '../../redis/acl/users.ts';
import { type Declared, settled } from '../settings/declared-users.ts';
import { newsOfUsers } from '../settings/users-log.ts';
import { HeardDeclarations } from '../settings/io/declarations.ts';
import { declaredUsersOf, type Declarer } from '../settings/io/users-files.ts';
import { withoutAbsent } from '../settings/machine-files.ts';
import { usersOfFile } from '../settings/merged-users.ts';
import { OwnFile } from '../settings/own-file.ts';
import { editLeft, editOf } from '../settings/maxmemory.ts';
import { ringText } from '../../common/text/phrase.ts';
import { versionNewsOf } from '../settings/redis-version.ts';

interface Options {
  readonly config: CoordinationConfig;
  readonly directory: {
    readonly store: OrderedStore;
    readonly own: OwnDirectory;
  };
  readonly log: Log;
}

const NOBODY = 'no user can log in: enable a user in the configuration, and restart';

const declaredIn = ({ users }: ClusterMetadata): Declared => ({
  all: usersFrom(users?.lines ?? []),
  configured: users?.configured,
});

const nextVersionOf = ({ users }: ClusterMetadata): number => (users?.version ?? 0) + 1;

export class MetadataLoader {
  /** This server's name in logs and error messages. */
  readonly name: string;
  readonly declarations: HeardDeclarations;
  readonly #kept: Promise<void>;
  readonly #options: Options;
  readonly #file: OwnFile;
  #mark: string;
  /** The mark (hash) of the options that have already been applied to the cluster. */
  #counted: string | undefined;
  /** The `givenOptionsOf` the options that have already been applied. */
  #given: string;
  /**
   * The `maxmemory` options that were last applied. Undefined if the directory has only their fingerprint,
   * which no longer matches once the options are edited.
   */
  #settled: SettledOptions | undefined;
  #writing: SettledOptions | undefined;
  /**
   * A pending edit of the `maxmemory` options, kept until a leader has applied it or a later change has replaced it.
   */
  #edit: MaxmemoryEdit | undefined;
  /** The `maxmemory` that was in force when this server first heard from a leader after starting. */
  #first: Maxmemory | undefined;
  /** True from an operator's `force-quorum` until this server leads. */
  #isForced = false;
  /** Whether the metadata from `next` has another version of Redis than the stored one. */
  #changesRedisVersion = false;

  constructor(options: Options, name: string) {
    this.#options = options;
    this.name = name;
    const {
      config,
      directory: { own },
    } = options;
    const server = { store: own.store, name, start: `${own.start}` };
    const notes = own.usersNotes ?? {};
    this.#file = new OwnFile(declaredUsersOf(config, this.#usersBefore(notes.last?.users)), notes, own.start);
    this.declarations = new HeardDeclarations(server, this.#file.told, config.coordination.length);
    const maxmemory = maxmemoryOf(config);
    this.#mark = this.#markWith(maxmemory);
    // A server with a new directory may be joining a running cluster, so its options do not count as a change.
    const isStandingBy = listsOtherServers(config) && clusterIn(options.directory.store) === undefined;
    this.#counted = own.options ?? (isStandingBy ? this.#mark : undefined);
    this.#given = own.given ?? givenOptionsOf(config);
    // The server may have crashed during a CONFIG REWRITE, after the config file was already replaced.
    const isWritten = own.writing !== undefined && isSameMaxmemory(maxmemory, own.writing.options);
    const unchanged = this.#counted === this.#mark ? { options: maxmemory } : undefined;
    this.#settled = isWritten ? own.writing : (own.settled ?? unchanged);
    this.#edit = editOf(maxmemory, this.#settled);
    this.#kept = this.#keep();
  }

  /**
   * The users that a users file would replace: those of this server's last configuration, or if that declared none,
   * those that commands have set.
   */
  #usersBefore(last: DeclaredUsers | undefined): Users {
    const isFirstFile = last === undefined && this.#options.config.usersFile !== undefined;
    const lines = isFirstFile ? this.stored()?.users?.lines : undefined;
    return lines === undefined ? usersOfFile(last) : usersFrom(lines);
  }

  get #areOptionsNew(): boolean {
    return this.#counted !== this.#mark || this.#given !== givenOptionsOf(this.#options.config);
  }

  /** The metadata log in our own directory. */
  stored(): ClusterMetadata | undefined {
    const { directory, config } = this.#options;
    return metadataIn(directory.store, resolve(config.dir), config);
  }

  /** The stored metadata, with this server's options applied. */
  next(): InitialMetadata {
    const { config, log } = this.#options;
    const known = this.stored();
    const metadata = initialMetadataOf(known, config, {
      areOptionsNew: this.#areOptionsNew,
      edit: this.#editLeftBy(known?.users),
      isForced: this.#isForced,
      warn: (text) => log.warn(text),
    });
    this.#changesRedisVersion = metadata.users?.redisVersion !== known?.users?.redisVersion;
    return metadata;
  }

  /**
   * The users in force here until there is a leader. Undefined for a new server without a password, since the cluster
   * that it joins may require a password. Also undefined for a mere gateway, whose metadata log nobody keeps current.
   * Throws if other machines could get around the password.
   */
  firstUsers(metadata: ClusterMetadata): Users | undefined {
    const { config, directory } = this.#options;
    const before = declaredIn(metadata);
    const { all } = settled(before, this.declarations.all, nextVersionOf(metadata)) ?? before;
    if (![...all.values()].some(({ isOn }) => isOn)) this.#options.log.warn(NOBODY);
    const refusal = refusalOfExposure(config, all);
    if (refusal !== undefined) throw new Error(refusal);
    if (config.secretFile === undefined) return all;
    const isNewcomer = listsOtherServers(config) && clusterIn(directory.store) === undefined;
    return config.gatewayOnly === 'yes' || (isNewcomer && isOpen(all)) ? undefined : all;
  }

  /**
   * Applies the edits in the connected servers' config files to the metadata log, so that the new leader never serves
   * clients with outdated users.
   */
  withUsers(metadata: InitialMetadata): InitialMetadata {
    const before = declaredIn(metadata);
    const version = nextVersionOf(metadata);
    const declarations = this.declarations.all;
    const next = settled(before, declarations, version);
    if (next === undefined && !this.#isForced) return metadata;
    const { all, configured } = next ?? before;
    for (const { level, text } of next ? newsOfUsers(before, next) : [])
      this.#options.log[level](ringText(text));
    const left = this.#isForced ? configured && withoutAbsent(configured, declarations) : configured;
    return { ...metadata, users: { ...metadata.users, version, lines: linesOf(all), configured: left } };
  }

  /** Follows the changes of the users in this server's file, and has `peers` declare them. */
  declarerAmong(peers: Pick<Declarer, 'askToReread'> & { declare(): void }): Declarer {
    return {
      kept: this.#kept,
      declared: () => this.#file.told.users,
      superseded: () => this.#file.superseded,
      learn: (inForce) => {
        if (this.#file.learn(inForce)) void this.#keep();
      },
      askToReread: (step) => peers.askToReread(step),
      note: async (step) => {
        const told = this.#file.step(step) ? this.#file.told : undefined;
        await this.#keep();
        if (told === undefined) return;
        this.declarations.declare(told);
        peers.declare();
      },
    };
  }

  force(): void {
    this.#isForced = true;
  }

  /** Records that this server now leads, and that its options have been applied to the cluster. */
  begun(): void {
    const { config, log } = this.#options;
    if (this.#changesRedisVersion) log.info(versionNewsOf(config));
    this.#isForced = false;
    this.#settle();
    if (!this.#areOptionsNew) return;
    this.#counted = this.#mark;
    this.#given = givenOptionsOf(config);
    void this.#keep();
  }

  /**
   * On a standby, submits a pending `maxmemory` edit to the leader, which has just sent its settings in `record`.
   * `order` sends the edit, and resolves with whether the leader accepted it. If the leader dies, the edit is
   * retried when the next record arrives.
   */
  async handOver(record: UsersRecord, order: (edit: MaxmemoryEdit) => Promise<boolean>): Promise<void> {
    this.#first ??= record.maxmemory ?? NO_MAXMEMORY;
    const edit = this.#editLeftBy(record);
    if (edit === undefined) return this.#settle();
    this.#edit = edit;
    if (await order(edit)) this.#settle();
  }

  #editLeftBy(record: UsersRecord | undefined): MaxmemoryEdit | undefined {
    const inForce = record?.maxmemory ?? NO_MAXMEMORY;
    return this.#edit && editLeft(this.#edit, this.#first ?? inForce, inForce);
  }

  #settle(): void {
    if (this.#edit === undefined) return;
    this.#edit = undefined;
    this.#settled = { ...this.#settled, options: maxmemoryOf(this.#options.config) };
    void this.#keep();
  }

  /**
   * Records a step of CONFIG REWRITE, so that the next start does not mistake the rewritten `maxmemory` for an
   * operator's edit (M8). Resolves when the step is durable.
   */
  noteRewrite(step: RewriteStep): Promise<void> {
    this.#writing = step.kind === 'writing' ? step.settled : undefined;
    if (step.kind === 'written') {
      const mark = this.#markWith(step.settled.options);
      if (this.#counted === this.#mark) this.#counted = mark;
      this.#mark = mark;
      this.#settled = step.settled;
      this.#edit = undefined;
    }
    return this.#keep();
  }

  #markWith({ bytes, policy }: Maxmemory): string {
    const config = { ...this.#options.config, maxmemoryBytes: bytes, maxmemoryPolicy: policy };
    return fingerprintOf(config, this.declarations.own.users);
  }

  #keep(): Promise<void> {
    const kept = {
      options: this.#counted,
      given: this.#given,
      settled: this.#settled,
      writing: this.#writing,
      usersNotes: this.#file.notes,
    };
    return keepOptions(this.#options.directory.store, kept);
  }
}
