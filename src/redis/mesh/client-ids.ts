/**
 * Client ids that are unique in a cluster. An id combines the time of the connection with the server's *tag*. So ids
 * rise, also across restarts, and a later client of another server has a higher id, as far as the clocks agree.
 *
 * Nobody assigns tags, since a server accepts clients before it reaches any other. Each takes one by its name, and tells
 * the others (the item `tag`). Two servers that find that they have the same tag both take another.
 */
import { hash32 } from '../../common/util/hash.ts';
import { type Item, itemOf, numberIn } from './frames.ts';

/** Far more than a cluster has servers. Beyond it, some share a tag. */
const TAGS = 512;

/** The first tags are those of the machines in `--servers`, whose ids thus differ before they have met. */
const MACHINES_MAX = 16;

/** A server that accepts more clients runs ahead of its clock. Ids stay below 2^53 until the year 2094. */
const IDS_A_MS = 8;

/** The beginning of 2025. */
const EPOCH_MS = 1_735_689_600_000;

interface ClientIdsOptions {
  /** This process' name in the mesh, which has a random part. */
  readonly name: string;
  /** This machine's index in `--servers`. */
  readonly machine: number | undefined;
  /** Milliseconds since 1970. */
  readonly wall: () => number;
  readonly share: (item: Item) => void;
}

export class ClientIds {
  readonly #options: ClientIdsOptions;
  readonly #tagsOfPeers = new Map<string, number>();
  #tag: number;
  #last = 0;

  constructor(options: ClientIdsOptions) {
    this.#options = options;
    const { machine = -1 } = options;
    this.#tag = machine >= 0 ? machine : this.#freeTag('');
  }

  /** The item to send to a newly connected peer. */
  get item(): Item {
    return itemOf('tag', `${this.#tag}`);
  }

  next(): number {
    this.#last = Math.max(this.#last + 1, Math.floor(this.#options.wall() - EPOCH_MS) * IDS_A_MS);
    return this.#last * TAGS + this.#tag;
  }

  heard({ name }: Item, peer: string): void {
    const tag = numberIn(name);
    if (tag === undefined) return;
    this.#tagsOfPeers.set(peer, tag);
    if (tag !== this.#tag) return;
    this.#tag = this.#freeTag(`${tag}`);
    if (this.#tag !== tag) this.#options.share(this.item);
  }

  /** Forgets the tags of all but these peers. */
  keep(peers: readonly string[]): void {
    for (const peer of this.#tagsOfPeers.keys()) if (!peers.includes(peer)) this.#tagsOfPeers.delete(peer);
  }

  /** `salt` keeps two servers from choosing the same tag again and again. */
  #freeTag(salt: string): number {
    const taken = new Set(this.#tagsOfPeers.values());
    const all = Array.from({ length: TAGS - MACHINES_MAX }, (_, at) => MACHINES_MAX + at);
    const free = all.filter((tag) => !taken.has(tag));
    return free[hash32(`${this.#options.name} ${salt}`) % free.length] ?? this.#tag;
  }
}
