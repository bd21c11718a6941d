/**
 * What this process shares with all other servers: subscribers, messages, scripts, and the settings
 * (`mesh/shared-settings.ts`). The *mesh* is the set of direct links between servers. A *dispatcher* handles client
 * commands; a process may have one for its slave and one for its gateway.
 *
 *     a client or a script ── publish ─┬─► the subscribers of each dispatcher here
 *                                      └─► `mesh/mesh.ts` ─► those of other servers
 */
import type { Listening, Message } from '../../../common/pubsub.ts';
import { TextSet } from '../../../common/util/text-set.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { Clock } from '../../../common/runner.ts';
import { matcherOf } from '../../../common/glob/glob.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { CachedScript, ScriptCache } from '../scripting/script-cache.ts';
import type { Settings } from '../../settings/settings.ts';
import { ClientIds } from '../../mesh/client-ids.ts';
import { type Item, itemOf } from '../../mesh/frames.ts';
import { Machines } from '../../mesh/machines.ts';
import { type Gap, Mesh, type MeshEvents } from '../../mesh/mesh.ts';
import { PublishReceipt } from '../../mesh/receipt.ts';
import { RunningScripts } from './running-scripts.ts';
import { SETTING_KINDS, SharedSettings } from '../../mesh/shared-settings.ts';
import { SharedUsers } from '../../mesh/shared-users.ts';

/** The maximum size of the newest scripts that are sent to a server when it connects. */
const SCRIPT_BYTES_MAX = 8 << 20;

/**
 * How long a starting gateway holds writes back for servers that it knows but has not met. A busy slave may stay silent
 * for minutes, and any other server tells of a pause as well.
 */
const MEETING_MS_MAX = 1_000;

/** The item name that marks a script from `SCRIPT LOAD`. */
const LOADED = 'loaded';

const scriptItem = ({ text, isLoaded }: CachedScript): Item => itemOf('script', isLoaded ? LOADED : '', text);

/** Whether the command may change state that all servers share. If so, its reply waits for their acknowledgements. */
export const isShared = ({ name }: CommandSpec, [, arg = EMPTY]: readonly Buffer[]): boolean =>
  name === 'script'
    ? isKeyword(arg, 'load') || isKeyword(arg, 'flush')
    : name === 'config' && isKeyword(arg, 'set');

/** The subscribers of one dispatcher. */
export interface SubscriberSet {
  /** Returns how many times the message was sent. */
  deliver(message: Message): number;
  /** Disconnects the subscribers that may have missed a message, and returns their number. */
  cutOff(gap: Gap): number;
}

export interface PubSubOptions extends Pick<Clock, 'after' | 'wall'> {
  /** This process' unique name in the mesh. Without a name, no other server can connect to it. */
  readonly name?: string;
  /** This machine's index in `--servers`, if that option is given. */
  readonly machine?: number | undefined;
  /** Runs `then` at the end of this turn. */
  readonly soon: (then: () => void) => void;
  readonly isBusy?: MeshEvents['isBusy'];
  readonly scriptCache: ScriptCache;
  readonly settings: Settings;
  readonly log?: { info(text: string): void; warn(text: string): void };
}

export class PubSub {
  readonly name: string | undefined;
  readonly users: SharedUsers;
  readonly mesh: Mesh;
  readonly machines: Machines;
  readonly clientIds: ClientIds;
  readonly scripts: RunningScripts;
  readonly dispatchers = new Set<SubscriberSet>();
  readonly #options: PubSubOptions;
  /** The callbacks that wait for startup to finish; undefined when the process is not starting. */
  #starting: (() => void)[] | undefined;
  /** Like `#starting`, for callbacks that wait for a silent server only briefly. */
  #meeting: (() => void)[] | undefined;
  #isListKnown = (): boolean => true;
  readonly #settings: SharedSettings;

  constructor(options: PubSubOptions) {
    const { soon, scriptCache, log, isBusy = () => false } = options;
    this.#options = options;
    this.name = options.name;
    this.mesh = new Mesh({
      soon,
      isBusy,
      after: (ms, then) => options.after(ms, then),
      deliver: (message) => void this.deliver(message),
      cutOff: (gap) => this.cutOff(gap),
      shared: (item, peer) => this.#onShared(item, peer),
      allShared: () => this.#allShared(),
      met: () => {
        this.machines.review();
        this.clientIds.keep(this.mesh.peers);
        this.scripts.review();
        this.#lookIfStarted();
      },
      dropped: (peer, why) => log?.info(`no longer sending messages to ${peer}: ${why}`),
    });
    this.machines = new Machines(this.mesh, (ms, then) => options.after(ms, then));
    this.clientIds = new ClientIds({
      name: options.name ?? '',
      machine: options.machine,
      wall: () => options.wall(),
      share: (item) => this.mesh.share(item),
    });
    this.scripts = new RunningScripts(this.mesh, (ms, then) => options.after(ms, then));
    this.users = new SharedUsers(
      (item) => this.mesh.share(item),
      (ms, then) => options.after(ms, then),
    );
    scriptCache.onLoaded = (known) => this.mesh.share(scriptItem(known));
    scriptCache.onFlushed = () => this.mesh.share(itemOf('flush'));
    this.#settings = new SharedSettings(
      options.settings,
      (item) => this.mesh.share(item),
      () => options.wall(),
    );
  }

  /**
   * Whether the initial sync with the other servers is unfinished, so that their subscribers and scripts are unknown.
   */
  get isStarting(): boolean {
    return this.#starting !== undefined;
  }

  /** Like `isStarting`, but false `MEETING_MS_MAX` after `expectNoMore` at the latest. */
  get isMeeting(): boolean {
    return this.#meeting !== undefined;
  }

  /** Begins the startup phase, which lasts until this server knows the list of servers and has synced with them. */
  expectPeers(isListKnown: () => boolean): void {
    this.#starting = [];
    this.#meeting = [];
    this.#isListKnown = isListKnown;
  }

  /** Makes startup wait only for the servers that are known by now. */
  expectNoMore(): void {
    this.#isListKnown = () => true;
    this.#lookIfStarted();
    if (this.isMeeting) this.#options.after(MEETING_MS_MAX, () => this.#endMeeting());
  }

  whenMet(then: () => void): void {
    if (this.#meeting === undefined) then();
    else this.#meeting.push(then);
  }

  whenStarted(then: () => void): void {
    if (this.#starting === undefined) then();
    else this.#starting.push(then);
  }

  /** Sends messages to the subscribers on all servers. Local delivery is synchronous. */
  publish(messages: readonly Message[]): PublishReceipt {
    const receipt = new PublishReceipt();
    for (const message of messages) {
      this.mesh.publish(message, receipt);
      receipt.count += this.deliver(message);
    }
    return receipt;
  }

  /** Sends a message to this server's subscribers, and returns the number of deliveries. */
  deliver(message: Message): number {
    let count = 0;
    for (const dispatcher of this.dispatchers) count += dispatcher.deliver(message);
    return count;
  }

  /** How many times this message would be delivered now. */
  receiversOf({ isShard, channel }: Message): number {
    const name = channel.toString('latin1');
    return this.mesh.tables.reduce((sum, table) => sum + table.receiversOf(isShard, name), 0);
  }

  countOf(kind: Listening, name: string): number {
    return this.mesh.tables.reduce((sum, table) => sum + table.countOf(kind, name), 0);
  }

  /** How many names have a subscriber at any server. Avoids iterating over the largest table. */
  sizeOf(kind: Listening): number {
    const [largest, ...others] = this.mesh.tables
      .map((table) => table.of(kind))
      .sort((a, b) => b.size - a.size);
    const more = new Set(
      others.flatMap((names) => [...names.keys()].filter((name) => largest?.has(name) !== true)),
    );
    return (largest?.size ?? 0) + more.size;
  }

  /** The names that have a subscriber and match this pattern. */
  namesOf(kind: Listening, pattern = '*'): readonly string[] {
    const names = new TextSet(this.mesh.tables.flatMap((table) => [...table.of(kind).keys()]));
    return [...names].filter(matcherOf(pattern));
  }

  #allShared(): readonly Item[] {
    const scripts = this.#options.scriptCache.newest(SCRIPT_BYTES_MAX).map(scriptItem);
    return [
      this.clientIds.item,
      ...this.machines.items,
      ...scripts,
      ...this.#settings.items,
      ...this.users.items,
      ...this.scripts.items,
    ];
  }

  #onShared({ kind, name, value }: Item, peer: string): void {
    const { scriptCache } = this.#options;
    if (this.scripts.heard({ kind, name, value }, peer)) return;
    if (kind === 'script') scriptCache.learn(value, name.toString('latin1') === LOADED);
    else if (kind === 'tag') this.clientIds.heard({ kind, name, value }, peer);
    else if (kind === 'flush') scriptCache.clear();
    else if (SETTING_KINDS.includes(kind)) this.#settings.heard({ kind, name, value });
    else if (kind.startsWith('users')) this.users.heard({ kind, name, value });
    else this.machines.heard({ kind, name, value }, peer);
  }

  /** Disconnects the subscribers that may have missed a message. */
  cutOff(gap: Gap, dispatchers: Iterable<SubscriberSet> = this.dispatchers): void {
    let count = 0;
    for (const dispatcher of dispatchers) count += dispatcher.cutOff(gap);
    if (count > 0)
      this.#options.log?.warn(
        `closing ${count} subscribers: they may have missed messages from another server`,
      );
  }

  #lookIfStarted(): void {
    const waiting = this.#starting;
    if (waiting === undefined || !this.#isListKnown() || !this.mesh.isComplete) return;
    this.#starting = undefined;
    this.#endMeeting();
    for (const then of waiting) then();
  }

  #endMeeting(): void {
    const waiting = this.#meeting ?? [];
    this.#meeting = undefined;
    for (const then of waiting) then();
  }
}
