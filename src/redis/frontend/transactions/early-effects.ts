/**
 * In a transaction, the commands on keys run first, at the partition's owner. The keyless commands run afterwards, at
 * the client's server. But the keyless commands below must already be in effect while the owner runs its part
 * (protocol, L12). So they are applied early, before the transaction is sent, and undone if it does not run.
 *
 * | command | why |
 * | --- | --- |
 * | `SUBSCRIBE`, `PSUBSCRIBE` | other clients may react at once to the transaction's writes and messages |
 * | `CLIENT TRACKING ON`, `CLIENT CACHING` | a key may change right after the transaction has read it |
 * | `CONFIG SET` | keyspace events, encoding limits and the script time limit affect the commands on keys |
 */
import type { Listening } from '../../../common/pubsub.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { invariant } from '../../../common/invariant.ts';
import { isTracked, type Mark, markedBy, markOf } from '../../../common/mark.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { textOf } from '../../resp/errors.ts';
import { matchesExactly } from '../../../common/glob/glob.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { commandOf, nameOf } from '../../commands/registry.ts';
import { EarlySubscription } from '../pubsub/early-subscription.ts';
import type { Subscribers } from '../pubsub/subscribers.ts';
import { isScript } from '../scripting/script-args.ts';
import type { Settings } from '../../settings/settings.ts';
import type { DispatcherConnection } from '../session/role.ts';
import type { ExecPlan } from './exec-plan.ts';
import type { Queued } from './transaction.ts';

export interface EarlyDeps {
  readonly connection: DispatcherConnection;
  readonly subscribers: Subscribers;
  readonly settings: Settings;
  /** Runs a command that is answered at once. */
  replyTo(command: Queued): Reply;
}

/**
 * The settings that may be applied early. They also affect other clients until undone, so settings with irreversible
 * effects, such as `maxmemory`, are excluded.
 */
const ON_KEYS =
  /^(notify-keyspace-events|busy-reply-threshold|lua-time-limit|\w+-max-(listpack|ziplist|intset)-\w+)$/;

const KINDS: ReadonlyMap<string, Listening> = new Map([
  ['subscribe', 'channel'],
  ['psubscribe', 'pattern'],
]);

function commandWith(name: string, ...args: readonly string[]): Queued {
  const spec = commandOf(Buffer.from(name));
  invariant(spec !== undefined, 'these are commands');
  return { spec, args: [name, ...args].map((arg) => Buffer.from(arg, 'latin1')) };
}

export class EarlyEffects {
  /** The replies of the commands that ran early, by position in the transaction. */
  readonly replies = new Map<number, Reply>();
  readonly #deps: EarlyDeps;
  readonly #plan: ExecPlan;
  /**
   * If the transaction has scripts, the owner must report all its reads, since only the owner knows what a script
   * reads. Otherwise the commands' key arguments are tracked.
   */
  readonly #hasScripts: boolean;
  readonly #subscriptions = new Map<number, EarlySubscription>();
  /** The kinds and names of the early subscriptions, so that no message is buffered twice. */
  readonly #listened = new Set<string>();
  /** The commands that undo the early effects, in reverse order. */
  readonly #undoing: Queued[] = [];

  constructor(plan: ExecPlan, deps: EarlyDeps) {
    this.#plan = plan;
    this.#deps = deps;
    this.#hasScripts = plan.all.some(({ spec }) => isScript(spec));
  }

  /**
   * Applies the early effects; call this before EXEC is deferred. With `isWatching`, the transaction may well abort, so
   * settings, which other clients would notice, are not applied early.
   */
  begin(isWatching: boolean): void {
    if (!isWatching) this.#configure();
    this.#track();
    this.#subscribe();
  }

  /** Whether other servers must learn of an early effect before the transaction runs. */
  get areShared(): boolean {
    return this.#subscriptions.size > 0 || this.#undoing.length > 0;
  }

  /** Ends the early subscription of the command at this position, once that command has had its turn. */
  passed(place: number, hasRun: boolean): void {
    const subscription = this.#subscriptions.get(place);
    if (subscription === undefined) return;
    this.#subscriptions.delete(place);
    this.#deps.subscribers.endEarly(subscription);
    if (hasRun) subscription.handOver();
  }

  /** Undoes the early effects, because the transaction did not run. */
  takeBack(): void {
    for (const place of [...this.#subscriptions.keys()]) this.passed(place, false);
    for (const command of this.#undoing) this.#deps.replyTo(command);
  }

  /** Yields the commands before index `end` that run on this server, each with its index and name. */
  *#keyless(end: number): Generator<readonly [place: number, name: string, command: Queued]> {
    const { all, sources } = this.#plan;
    for (const [place, command] of all.slice(0, Math.max(0, end)).entries()) {
      noteProgress();
      if (sources[place]?.kind === 'here') yield [place, nameOf(command.spec, command.args), command];
    }
  }

  #runEarly(place: number, command: Queued, undoing: Queued | undefined): void {
    const reply = this.#deps.replyTo(command);
    this.replies.set(place, reply);
    if (undoing !== undefined && !(reply instanceof Failure)) this.#undoing.unshift(undoing);
  }

  /**
   * Applies the CONFIG SETs that precede the first command on keys. The owner uses those values for the whole
   * transaction.
   */
  #configure(): void {
    const { settings } = this.#deps;
    for (const [place, name, command] of this.#keyless(this.#plan.sources.findIndex(isAtOwner))) {
      if (command.spec.name !== 'config') continue;
      const names = command.args
        .slice(2)
        .flatMap((arg, at) => (at % 2 === 0 ? textOf(arg).toLowerCase() : []));
      if (name !== 'config|set' || !names.every((one) => ON_KEYS.test(one))) return;
      // While `notify-keyspace-events` is unset, all events are sent. No CONFIG SET can restore that state, so the
      // change could not be undone.
      if (settings.wantedEvents === undefined && names.includes('notify-keyspace-events')) return;
      this.#runEarly(place, command, commandWith('config', 'set', ...settings.matching(names).flat()));
    }
  }

  /**
   * Runs CLIENT TRACKING ON and CLIENT CACHING early. The transaction's later commands on keys were queued under the
   * old tracking state, so they are registered for client-side caching again.
   */
  #track(): void {
    const { all, sources } = this.#plan;
    let next: number | undefined;
    for (const [place, name, command] of this.#keyless(sources.findLastIndex(isAtOwner))) {
      const begins = name === 'client|tracking';
      if (begins && !this.#beginsTracking(command)) break;
      if (!begins && name !== 'client|caching') continue;
      if (next !== undefined) this.#noticeKeys(next, place);
      this.#notice(command);
      this.#runEarly(place, command, begins ? commandWith('client', 'tracking', 'off') : undefined);
      if (begins || next === undefined) this.#notice(commandWith('multi'));
      next = place;
    }
    if (next === undefined) return;
    this.#noticeKeys(next, all.length);
    this.#markExec();
  }

  #markExec(): void {
    const { connection } = this.#deps;
    const mark = this.#notice(commandWith('exec'));
    if (mark === undefined) return;
    // Reads before the CLIENT TRACKING or CACHING may be tracked, too.
    const wasTracked = connection.mark !== undefined && isTracked(connection.mark);
    connection.mark = wasTracked ? markOf({ ...markedBy(mark), isTracked: true }) : mark;
  }

  #beginsTracking({ args }: Queued): boolean {
    const { connection, subscribers } = this.#deps;
    return (
      isKeyword(args[2] ?? EMPTY, 'on') &&
      subscribers.tracking.trackingClients.get(connection.id) === undefined
    );
  }

  #noticeKeys(from: number, to: number): void {
    const { all, sources } = this.#plan;
    for (const [offset, command] of all.slice(from, to).entries())
      if (sources[from + offset]?.kind === 'owner') this.#notice(command);
  }

  #notice({ spec, args }: Queued): Mark | undefined {
    noteProgress();
    return this.#deps.subscribers.tracking.notice(this.#deps.connection, spec, args, !this.#hasScripts);
  }

  /**
   * Subscribes early. A channel is left out if a PUBLISH to it precedes the SUBSCRIBE in the transaction, because the
   * client must not receive that message.
   */
  #subscribe(): void {
    const { connection, subscribers } = this.#deps;
    const published = new Set<string>();
    for (const [place, name, { args }] of this.#keyless(Infinity)) {
      const kind = KINDS.get(name);
      if (name === 'publish') published.add((args[1] ?? EMPTY).toString('latin1'));
      if (kind === undefined) continue;
      if (subscribers.refusalToJoin(connection, args.slice(1)) !== undefined) return;
      const texts = args.slice(1).map((arg) => arg.toString('latin1'));
      const isPublished = (text: string): boolean =>
        kind === 'channel' ? published.has(text) : matchesAny(text, published);
      this.#listen(
        place,
        kind,
        texts.filter((text) => !isPublished(text)),
      );
    }
  }

  #listen(place: number, kind: Listening, texts: readonly string[]): void {
    const { connection, subscribers } = this.#deps;
    const subscription = new EarlySubscription(connection, this.#plan.protocol);
    this.#subscriptions.set(place, subscription);
    for (const text of texts) {
      if (!this.#listened.has(`${kind} ${text}`)) subscribers.joinEarly(connection, subscription, kind, text);
      this.#listened.add(`${kind} ${text}`);
    }
  }
}

const isAtOwner = ({ kind }: ExecPlan['sources'][number]): boolean => kind === 'owner';

function matchesAny(pattern: string, channels: ReadonlySet<string>): boolean {
  for (const channel of channels) {
    noteProgress();
    if (matchesExactly(pattern, channel)) return true;
  }
  return false;
}
