/**
 * Divides the changes of a round's tangled jobs among the partitions (protocol, Y5 and Y11). A tree that is new, or whose
 * value has gone to another partition or left a flushed database, is
 * copied there under new ids. Most of a large tree is stored before the seal,
 * part by part, so that neither a seal nor the conductor has to hold all of it.
 */
import { isHidden, nameOf, type Partition, partition as partitionAt } from '../../../common/ids.ts';
import { isReport, type KeyChange } from '../../../common/key-change.ts';
import type { Task } from '../../../common/task.ts';
import { Deque } from '../../../common/util/deque.ts';
import { putText } from '../../../common/util/short-copy.ts';
import { DAMAGED } from '../../../redis/keyspace/command-error.ts';
import { isSwap } from '../../../redis/keyspace/database-map.ts';
import { bytesOfEffect, type Effect } from '../../../redis/keyspace/entry.ts';
import { rootsAt } from '../../../redis/keyspace/pages/large.ts';
import {
  heightOf,
  idAt,
  PAGE_ID_BYTES,
  type PageId,
  pageIn,
  setId,
} from '../../../redis/keyspace/pages/page.ts';
import { pageKey, randomPageId } from '../../../redis/keyspace/pages/write-set-pages.ts';
import { NEVER } from '../../../redis/keyspace/time.ts';
import { UNCHANGED } from '../../../redis/rounds/databases.ts';
import type { Lend, Order, TangledWork } from '../../../redis/rounds/steps.ts';
import type { RoundContext } from './round-context.ts';
import type { Borrowed } from './borrowed.ts';
import { Setback } from './owners.ts';

interface Draft {
  readonly effects: Effect[];
  readonly fresh: PageId[];
  readonly changes: KeyChange[];
  /** The roots and pages of copied trees that are not stored yet. Each page follows its parent. */
  roots: PageId[];
  pages: Effect[];
  pageBytes: number;
}

/** Copied pages are stored in parts of this size, and fetched in parts of this number. */
const STAGED_BYTES = 2 << 20;
const FETCHED_MAX = 2_048;

export class HandOver {
  /** The size of what is left for the seals. */
  bytes = 0;
  readonly #context: RoundContext;
  readonly #borrowed: Borrowed;
  readonly #heedless: ReadonlySet<Partition>;
  readonly #drafts = new Map<Partition, Draft>();

  constructor(context: RoundContext, borrowed: Borrowed, heedless: ReadonlySet<Partition>) {
    this.#context = context;
    this.#borrowed = borrowed;
    this.#heedless = heedless;
  }

  *workOf(changes: readonly KeyChange[]): Task<ReadonlyMap<Partition, TangledWork>> {
    for (const effect of this.#borrowed.changes.list())
      if (isHidden(effect.key)) this.#addOfPage(effect);
      else
        this.#add(
          this.#borrowed.partitionOf(effect.key),
          rootsAt(effect.kind === 'put' ? effect : undefined).length > 0
            ? yield* this.#withOwnTrees(effect)
            : effect,
        );
    const databases = this.#borrowed.databases === UNCHANGED ? undefined : this.#borrowed.databases;
    if (databases !== undefined) this.#draftAll();
    for (const change of changes) this.#addChange(change);
    const work = new Map<Partition, TangledWork>();
    for (const [partition, { effects, fresh, changes: own, roots, pages, pageBytes }] of this.#drafts) {
      this.bytes += pageBytes;
      work.set(partition, {
        databases,
        effects: [...effects, ...pages],
        planted: roots,
        fresh: [...fresh, ...pages.map(({ key }) => nameOf(key))],
        changes: own,
        isHeedful: !this.#heedless.has(partition),
      });
    }
    return work;
  }

  #draftAll(): void {
    const partitions = this.#context.host.state.view?.settings.partitions ?? 0;
    for (let index = 0; index < partitions; index += 1) this.#draftOf(partitionAt(index));
  }

  #addChange(change: KeyChange): void {
    if (isSwap(change)) for (const draft of this.#drafts.values()) draft.changes.push(change);
    else if (!isReport(change) && !isHidden(change.key))
      this.#drafts.get(this.#borrowed.partitionOf(change.key))?.changes.push(change);
  }

  #draftOf(partition: Partition): Draft {
    const draft = this.#drafts.get(partition) ?? {
      effects: [],
      fresh: [],
      changes: [],
      roots: [],
      pages: [],
      pageBytes: 0,
    };
    this.#drafts.set(partition, draft);
    return draft;
  }

  #add(partition: Partition, effect: Effect): void {
    this.#draftOf(partition).effects.push(effect);
    this.bytes += bytesOfEffect(effect);
  }

  /** A change of an old tree stays in that tree's partition. If the value has left, its owner abandons the tree (D2). */
  #addOfPage(effect: Effect): void {
    const { pages } = this.#borrowed;
    const id = nameOf(effect.key);
    const partition = this.#borrowed.homeOf(id);
    if (partition === undefined) return;
    if (pages.isMade(id)) this.#draftOf(partition).fresh.push(id);
    this.#add(partition, effect);
  }

  *#withOwnTrees(effect: Effect): Task<Effect> {
    if (effect.kind === 'delete') return effect;
    const partition = this.#borrowed.partitionOf(effect.key);
    const roots = rootsAt(effect);
    const value = Buffer.from(effect.value);
    for (const [place, root] of roots.entries())
      if (this.#borrowed.homeOf(root) !== partition)
        putText(
          value,
          value.length - PAGE_ID_BYTES * (roots.length - place),
          yield* this.#copy(root, partition),
        );
    return { ...effect, value };
  }

  /** Copies a tree from the top down, so that what is stored of it can always be removed. Returns the new root. */
  *#copy(root: PageId, to: Partition): Task<PageId> {
    const { random } = this.#context.host.state.host;
    const source = this.#borrowed.pages.treeOf(root)?.partition;
    const draft = this.#draftOf(to);
    const newRoot = randomPageId(random);
    draft.roots.push(newRoot);
    const queue = new Deque<readonly [old: PageId, copy: PageId]>();
    queue.push([root, newRoot]);
    while (queue.length > 0) {
      const next = Array.from(
        { length: Math.min(FETCHED_MAX, queue.length) },
        (_, at) => queue.at(at)?.[0] ?? root,
      );
      const fetched = yield* this.#fetch(
        source,
        next.filter((id) => this.#known(id) === undefined),
      );
      for (const id of next) {
        const bytes = this.#known(id) ?? fetched.get(id);
        if (bytes === undefined) break;
        const value = withNewIds(bytes, (below) => {
          const copy = randomPageId(random);
          queue.push([below, copy]);
          return copy;
        });
        draft.pages.push({
          kind: 'put',
          key: pageKey(queue.shift()?.[1] ?? newRoot),
          value,
          isCollection: false,
          expiresAt: NEVER,
        });
        if ((draft.pageBytes += value.length) >= STAGED_BYTES) yield* this.#stage(to, draft);
      }
    }
    return newRoot;
  }

  #known(id: PageId): Buffer | undefined {
    const effect = this.#borrowed.changes.get(pageKey(id));
    return effect?.kind === 'put' ? effect.value : this.#borrowed.pages.lent(id);
  }

  /** Gets some of these pages, and at least the first. They are not kept. */
  *#fetch(source: Partition | undefined, pages: readonly PageId[]): Task<ReadonlyMap<PageId, Buffer>> {
    if (pages.length === 0) return new Map();
    const { owners, round } = this.#context;
    const order: Lend = { kind: 'lend', keys: [], strings: [], pages, dryRuns: [], watches: [] };
    const lent =
      source === undefined
        ? undefined
        : (yield* owners.ask(round, new Map([[source, order]]), STAGED_BYTES)).get(source);
    if (lent?.kind !== 'lent' || lent.pages.length === 0)
      throw new Setback({ kind: 'refused', failure: DAMAGED.failure });
    return new Map(lent.pages.map(({ id, bytes }) => [id, bytes]));
  }

  *#stage(partition: Partition, draft: Draft): Task {
    const { owners, round } = this.#context;
    const { roots, pages, pageBytes } = draft;
    const order: Order = { kind: 'stage', roots, pages, isHeedful: !this.#heedless.has(partition) };
    Object.assign(draft, { roots: [], pages: [], pageBytes: 0 });
    yield* owners.ask(round, new Map([[partition, order]]), pageBytes);
  }
}

function withNewIds(bytes: Buffer, newIdFor: (id: PageId) => PageId): Buffer {
  const branches = heightOf(bytes) === 0 ? undefined : pageIn('', Buffer.from(bytes), 1)?.items;
  if (branches === undefined) return bytes;
  for (let place = 0; place < branches.size; place += 1)
    setId(branches, place, newIdFor(idAt(branches, place)));
  return branches.encoded();
}
