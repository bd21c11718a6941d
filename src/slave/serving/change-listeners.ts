/** The links on which gateways hear of changed keys: of all, or of those on which their clients are blocked (`gateway/change-feed.ts`). */
import { isSwap } from '../../redis/keyspace/database-map.ts';
import { DATABASES_MAX, key, keyIn } from '../../common/ids.ts';
import type { KeyChange } from '../../common/key-change.ts';
import { Failure, type Reply, Simple } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { databaseFrom } from '../../redis/commands/database.ts';
import { isWord } from '../../redis/commands/parse/word.ts';
import { encodeReply } from '../../redis/protocol/writer.ts';
import { weightOfKey, wordsOfChanges } from '../../redis/pubsub/relayed.ts';

interface Link {
  push(bytes: Buffer): void;
}

interface Subscriptions {
  readonly keys: KeyMap<true>;
  bytes: number;
}

/** A link that names more keys is told of all. */
const BYTES_MAX = 64 << 20;

const BLOCKED = new Simple('BLOCKED');

export class ChangeListeners {
  readonly #ofAll = new Set<Link>();
  readonly #ofKeys = new Map<Link, Subscriptions>();

  get wantAll(): boolean {
    return this.#ofAll.size > 0;
  }

  get wantSome(): boolean {
    return this.#ofKeys.size > 0;
  }

  /** `PIAZZA CHANGES ON|OFF` */
  listen(link: Link, [word = EMPTY]: readonly Buffer[]): Reply {
    const isWanted = isWord(word, 'on');
    if (isWanted) this.#ofAll.add(link);
    else this.#ofAll.delete(link);
    return new Simple(isWanted ? 'ON' : 'OFF');
  }

  /** `PIAZZA BLOCKED database key …` adds keys. Without any, all are forgotten. */
  subscribe(link: Link, words: readonly Buffer[]): Reply {
    const subscriptions = this.#ofKeys.get(link) ?? { keys: new KeyMap<true>(), bytes: 0 };
    if (words.length === 0) this.#ofKeys.delete(link);
    else this.#ofKeys.set(link, subscriptions);
    for (let at = 0; at < words.length && subscriptions.bytes <= BYTES_MAX; at += 2) {
      const database = databaseFrom(words[at] ?? EMPTY, DATABASES_MAX);
      if (database instanceof Failure) return database;
      const name = keyIn(database, key(words[at + 1] ?? EMPTY));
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
    if (this.wantAll) {
      const bytes = reportOf(changes);
      for (const link of this.#ofAll) link.push(bytes);
    }
    for (const [link, { keys, bytes }] of this.#ofKeys) {
      if (this.#ofAll.has(link)) continue;
      const wanted =
        bytes > BYTES_MAX ? changes : changes.filter((change) => keys.has(change.key) || isSwap(change));
      if (wanted.length > 0) link.push(reportOf(wanted));
    }
  }
}

const reportOf = (changes: readonly KeyChange[]): Buffer => encodeReply(wordsOfChanges(changes), 2);
