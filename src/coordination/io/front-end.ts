/**
 * The client-facing part of a coordination server: its gateway, a proxy that routes commands by the cluster map (the
 * *view*). The view comes from this server's *coordinator* (the state machine that manages the cluster), or from the
 * leader if this server is a standby. The *observer* answers admin commands, such as requests for the status. In
 * `piazza-server` they come from the gateway in the main thread, and there is no gateway here.
 *
 *     PIAZZA …, ACL SETUSER … ─┬─ this server leads ─► observer, coordinator
 *                              └─ another one does ──► sent there, and answered from there
 */
import { resolve } from 'node:path';

import { formatAddress } from '../../common/address.ts';
import { namesOf } from '../../common/config/setting.ts';
import { coordinationSettings, type CoordinationConfig } from '../../common/config/schema.ts';
import type { DumpLoad } from '../../common/dump-load.ts';
import { Failure, OK, type Reply } from '../../common/reply.ts';
import type { RewriteStep } from '../../common/maxmemory.ts';
import type { UsersStep } from '../../common/users-notes.ts';
import { requestChange } from '../../gateway/io/leader-requests.ts';
import {
  decodeChange,
  replyOfRefusal,
  type SettingChange,
} from '../../redis/frontend/config/setting-change.ts';
import type { ClusterFacts, Gateway, GatewayCallbacks } from '../../gateway/io/port.ts';
import { clientsMax } from '../../redis/frontend/connections/io/open-files.ts';
import type { InfoSection } from '../../redis/frontend/info/info.ts';
import { Settings } from '../../redis/settings/settings.ts';
import type { UsersRequest } from '../../redis/acl/change.ts';
import { linesOf } from '../../redis/acl/users.ts';
import { type AdminRefusal, unconfirmedText } from '../membership/order.ts';
import { SILENCE_MS } from '../../common/message/servers.ts';
import { inTime } from './timeout.ts';
import { replyTimeoutMsOf } from '../state.ts';
import type { CoordinatorRunner } from './coordinator-runner.ts';
import { forwardedReplyOf, REREAD, rereadForwardedRequestOf } from './forwarded-requests.ts';
import type { Observer } from './observer.ts';
import { OwnGateway, type ServerParts, type Shown } from './own-gateway.ts';
import { DUMP_NAMES } from './ring-dumps.ts';
import { Sentinels } from './sentinels.ts';
import { UsersFiles } from '../settings/io/users-files.ts';
import type { UsersRecord } from '../metadata-log.ts';
import { followLoglevel, loglevelFor } from '../../redis/settings/loglevel.ts';
import type { RedisVersion } from '../../common/redis-version.ts';

const SAVED_IN_FILES =
  'this cluster saves its settings in redis.conf: send CONFIG REWRITE to a piazza-server';

interface FrontOptions extends ServerParts {
  /** Whether this server is part of `piazza-server`. */
  readonly isBeside: boolean;
  readonly observer: Observer;
  readonly runner: CoordinatorRunner;
}

export class FrontEnd {
  readonly sentinels: Sentinels;
  readonly #options: FrontOptions;
  readonly #files: UsersFiles;
  readonly #configuration: Settings;
  readonly #ownGateway: OwnGateway | undefined;
  #usersVersion: number | undefined;
  #shown: Shown;

  constructor(options: FrontOptions) {
    this.#options = options;
    const { config, log, accounts, runner } = options;
    const { view, lost } = runner.state;
    this.#shown = { view, lost: new Set(lost.keys()) };
    this.#configuration = configurationOf(config);
    followLoglevel(this.#configuration, log.threshold);
    this.#configuration.changeMaxmemory = (change, by, then) =>
      void this.#change({ kind: 'maxmemory', change }, by).then(then);
    this.#configuration.saveInCluster = (change, by, then) =>
      void this.#change({ kind: 'settings', change }, by).then(then);
    this.#configuration.takesPassword = true;
    this.#configuration.passwords.areShared = options.secret !== undefined;
    this.#configuration.passwords.note(Buffer.from(config.password ?? '').toString('latin1'));
    this.#configuration.learnPartitions(view.settings.partitions);
    this.learn(runner.state.users);
    this.sentinels = new Sentinels({
      ...options,
      redisVersion: () => this.redisVersion,
      view: () => this.#shown.view,
      gateway: () => this.gateway,
      admin: (args, by) => this.admin(args, by),
    });
    this.#ownGateway = this.#newGateway();
    accounts.superseded = () => options.leader.declarer.superseded();
    this.#files = new UsersFiles(config, {
      log,
      order: (change, by) => this.#change({ kind: 'users', change }, by),
      users: () => accounts.users,
      version: () => this.#usersVersion,
      declarer: options.leader.declarer,
    });
  }

  #newGateway(): OwnGateway | undefined {
    const { leader, observer } = this.#options;
    const { meshName } = leader;
    if (meshName === undefined) return undefined;
    const callbacks: GatewayCallbacks = {
      changeUsers: (request, by) => this.changeUsers(request, by),
      changeLibraries: (change, by) => this.#change({ kind: 'functions', change, isRepeatable: false }, by),
      admin: (args, by) => this.admin(args, by),
      info: () => observer.info(),
      slackMs: () => this.#slackMs,
      busyAt: () => leader.busyAt,
    };
    const own = {
      meshName,
      callbacks,
      configuration: this.#configuration,
      sentinel: this.sentinels.atGateway,
    };
    return new OwnGateway({ ...this.#options, ...own }, this.#shown);
  }

  /** Undefined in `piazza-server`. */
  get gateway(): Gateway | undefined {
    return this.#ownGateway?.current;
  }

  async open(): Promise<void> {
    await this.#ownGateway?.open();
    await this.sentinels.open();
  }

  async close(): Promise<void> {
    await Promise.all([this.sentinels.close(), this.#ownGateway?.close()]);
  }

  get slaves(): Iterable<{ readonly host: string }> {
    return this.#shown.view.slaves.values();
  }

  /** Updates the view that clients see. It comes from this server's coordinator, or from the leader. */
  show(shown: Shown): void {
    this.#shown = shown;
    this.#configuration.learnPartitions(shown.view.settings.partitions);
    this.#ownGateway?.show(shown);
    this.sentinels.refresh();
  }

  /** Call this when the leader or the other coordination servers may have changed. */
  refresh(): void {
    this.sentinels.refresh();
    this.#ownGateway?.followOthers();
  }

  get info(): readonly InfoSection[] {
    return this.#options.observer.info();
  }

  get facts(): ClusterFacts {
    const { view, lost } = this.#shown;
    const superseded = this.#options.accounts.superseded();
    return { settings: view.settings, lost: [...lost], info: this.info, slackMs: this.#slackMs, superseded };
  }

  get redisVersion(): RedisVersion {
    return this.#configuration.redisVersion;
  }

  get dump(): DumpLoad | undefined {
    return this.#options.dataset.dump;
  }

  /** The users' ACL lines. Undefined while the users are not known. */
  get users(): readonly string[] | undefined {
    const { accounts } = this.#options;
    return accounts.isKnown ? linesOf(accounts.users) : undefined;
  }

  get #slackMs(): number {
    const { state } = this.#options.runner;
    return replyTimeoutMsOf(state) - state.view.settings.failureTimeoutMs;
  }

  /** Answers a request of this process (`forwarded-requests.ts`), or has the leader answer it. */
  admin(args: readonly Buffer[], by: string): Reply | Promise<Reply | undefined> | undefined {
    const { leader } = this.#options;
    const { elsewhere } = leader;
    if (elsewhere === undefined) return this.#answerHere(args, by);
    return leader.ask(elsewhere, args, by).then((reply) => forwardedReplyOf(args, reply));
  }

  changeUsers(request: UsersRequest, by: string): Promise<AdminRefusal> {
    return this.#files.change(request, by);
  }

  /** Follows CONFIG REWRITE as it writes the users in force into this server's config file. */
  noteUsers(step: UsersStep): Promise<void> {
    return this.#options.leader.declarer.note(step);
  }

  noteRewrite(step: RewriteStep): Promise<void> {
    return this.#options.leader.noteRewrite(step);
  }

  /** Passes on the `min-replicas-to-write` that CONFIG SET has set on the slave in the same process. */
  noteReplicasToWrite(count: number | undefined): void {
    this.#options.runner.noteReplicasToWrite(count);
  }

  usersChanged(record: UsersRecord): void {
    this.#usersVersion = record.version;
    this.#options.leader.declarer.learn(this.#options.accounts.users);
    this.#ownGateway?.usersChanged(record);
    this.#files.adoptIfInForce();
  }

  learn({
    maxmemory,
    redisVersion,
    settings,
  }: Pick<UsersRecord, 'maxmemory' | 'redisVersion' | 'settings'>): void {
    if (!this.#options.isBeside) this.#configuration.learnSaved(settings);
    this.#configuration.learnMaxmemory(maxmemory);
    this.#configuration.learnRedisVersion(redisVersion);
  }

  /** Answers a request that a slave or another coordination server has sent. */
  async answer(args: readonly Buffer[], by: string): Promise<Reply | undefined> {
    if (args[0]?.toString() === REREAD) return this.#reread(args[1]?.toString());
    if (this.#options.leader.isLeading) return this.#answerHere(args, by);
    return new Failure('ERR this coordination server does not lead any more');
  }

  #answerHere(args: readonly Buffer[], by: string): Reply | Promise<Reply | undefined> | undefined {
    const change = decodeChange(args);
    if (change === undefined) return this.#options.observer.admin(args, by);
    return this.#apply(change, by).then(replyOfRefusal);
  }

  async #reread(step: string | undefined): Promise<Reply> {
    if (step === 'DIGEST') return Buffer.from(this.#files.digest);
    if (step !== 'DECLARE') return OK;
    const { leader } = this.#options;
    const { elsewhere } = leader;
    await this.#files.reread();
    if (elsewhere !== undefined) await leader.ask(elsewhere, rereadForwardedRequestOf('NOTHING'), 'ACL LOAD');
    return OK;
  }

  #change(change: SettingChange, by: string): Promise<AdminRefusal> {
    return requestChange(change, async (args) => this.admin(args, by));
  }

  /** Has the coordinator make a change, and waits until it is in force at every server. */
  async #apply(change: SettingChange, by: string): Promise<AdminRefusal> {
    const { leader, runner, isBeside } = this.#options;
    if (change.kind === 'settings' && isBeside) return SAVED_IN_FILES;
    const refusal = (await runner.order(change, by)) ?? (await leader.usersUnheard(change.kind));
    return refusal ?? (change.kind === 'users' ? this.#unconfirmedHere() : undefined);
  }

  /** Waits for the commands of changed users at the leader's own gateway, as slaves and standbys do for theirs (S1). */
  async #unconfirmedHere(): Promise<AdminRefusal> {
    const { running } = this.#options.accounts;
    const ended = new Promise<true>((resolve) => running.whenCurrent(() => resolve(true)));
    if (await inTime(ended, SILENCE_MS)) return undefined;
    return unconfirmedText('users', 'coordination servers', ['the leader']);
  }
}

const textOf = (value: CoordinationConfig[keyof CoordinationConfig] = ''): string =>
  typeof value === 'object'
    ? value.map((one) => (typeof one === 'string' ? one : formatAddress(one))).join(',')
    : String(value);

/** The settings in force, for CONFIG. */
const configurationOf = (config: CoordinationConfig): Settings =>
  new Settings([
    ['maxclients', `${clientsMax()}`],
    loglevelFor(config.logLevel),
    // Passwords are omitted.
    ...Object.entries(coordinationSettings)
      .filter(([, setting]) => !('form' in setting) || setting.form !== 'password')
      .flatMap(([name, setting]) =>
        // The cast is safe: `config` has the same keys as `coordinationSettings`.
        namesOf(setting).map((option) => [option, textOf(config[name as keyof CoordinationConfig])] as const),
      ),
    // Backup scripts find the dump by these settings.
    ['dir', resolve(config.dir)],
    ...Object.entries(DUMP_NAMES),
  ]);
