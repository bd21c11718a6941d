/**
 * Notifies gateways of changed keys: either all keys, or those that their clients block on (`gateway/change-feed.ts`).
 */
import { isSwap } from '../../../redis/keyspace/database-map.ts';
import { DATABASES_MAX, key, keyIn } from '../../../common/ids.ts';
import { isReport, type KeyChange } from '../../../common/key-change.ts';
import { isMarkOf } from '../../../common/mark.ts';
import { Failure, type Reply, Simple } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { databaseFrom } from '../../../redis/keyspace/database.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { encodeReply } from '../../../redis/resp/writer.ts';
import { weightOfKey, argsOfChanges } from '../../../redis/frontend/pubsub/change-reports.ts';

interface Link {
  push(bytes: Buffer): void;
}

interface Subscriptions {
  readonly keys: KeyMap<true>;
  bytes: number;
}

/** The memory limit for a link's subscribed keys. Beyond it, the link is notified of all changes. */
const BYTES_MAX = 64 << 20;

/** The events `keymiss` and `new` are no changes of their own, and so wake no blocked client. */
const mayWake = ({ events: [event] }: KeyChange): boolean => event !== 'keymiss' && event !== 'new';

const BLOCKED = new Simple('BLOCKED');

export class ChangeListeners {
  /** The links that want all changes, each with the name by which its gateway marks commands for CLIENT TRACKING. */
  readonly #ofAll = new Map<Link, string>();
  readonly #ofKeys = new Map<Link, Subscriptions>();

  get wantAll(): boolean {
    return this.#ofAll.size > 0;
  }

  get wantSome(): boolean {
    return this.#ofKeys.size > 0;
  }

  /** `PIAZZA CHANGES ON name | OFF` */
  listen(link: Link, [arg = EMPTY, name = EMPTY]: readonly Buffer[]): Reply {
    const isWanted = isKeyword(arg, 'on');
    if (isWanted) this.#ofAll.set(link, name.toString('latin1'));
    else this.#ofAll.delete(link);
    return new Simple(isWanted ? 'ON' : 'OFF');
  }

  /** `PIAZZA BLOCKED database key …` subscribes to keys. Without arguments, it clears the link's subscriptions. */
  subscribe(link: Link, args: readonly Buffer[]): Reply {
    const subscriptions = this.#ofKeys.get(link) ?? { keys: new KeyMap<true>(), bytes: 0 };
    if (args.length === 0) this.#ofKeys.delete(link);
    else this.#ofKeys.set(link, subscriptions);
    for (let at = 0; at < args.length && subscriptions.bytes <= BYTES_MAX; at += 2) {
      const database = databaseFrom(args[at] ?? EMPTY, DATABASES_MAX);
      if (database instanceof Failure) return database;
      const name = keyIn(database, key(args[at + 1] ?? EMPTY));
      subscriptions.keys.set(name, true);
      subscriptions.bytes += weightOfKey(name);
    }
    return BLOCKED;
  }

  closed(link: Link): void {
    this.#ofAll.delete(link);
    this.#ofKeys.delete(link);
  }

  tell(changes: readonly KeyChange[]): void {
    this.#tellAll(changes);
    for (const [link, { keys, bytes }] of this.#ofKeys) {
      if (this.#ofAll.has(link)) continue;
      const wanted =
        bytes > BYTES_MAX ? changes : changes.filter((change) => keys.has(change.key) || isSwap(change));
      const report = reportOf(wanted.filter(mayWake), undefined);
      if (report !== undefined) link.push(report);
    }
  }

  #tellAll(changes: readonly KeyChange[]): void {
    if (this.#ofAll.size === 0) return;
    // If no change is marked, all gateways get the same bytes.
    const isMarked = changes.some(({ by }) => by !== undefined);
    const shared = isMarked ? undefined : reportOf(changes, undefined);
    for (const [link, name] of this.#ofAll) {
      const report = isMarked ? reportOf(changes, name) : shared;
      if (report !== undefined) link.push(report);
    }
  }
}

/** Encodes the changes that concern the gateway of this name, if any. */
function reportOf(changes: readonly KeyChange[], name: string | undefined): Buffer | undefined {
  const theirs = changes.filter((change) => !isReport(change) || isMarkOf(change.by, name));
  return theirs.length === 0 ? undefined : encodeReply(argsOfChanges(theirs, name), 2);
}
