/**
 * What a command of a transaction or script, or a whole script, has done in the workspace (`workspace.ts`): enough to
 * undo it, and to name its keyspace events.
 */
import type { Key } from '../../common/ids.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { Effect } from './entry.ts';
import type { OpenCollection } from './open-collection.ts';

/** The last effect on a key since the savepoint, and the workspace's effect on that key at the savepoint. */
export interface Overwrite {
  readonly before: Effect | undefined;
  effect: Effect;
}

/** An open collection, with its state from before the command used it. */
export interface Use {
  readonly open: OpenCollection;
  readonly changes: number;
  readonly wasThere: boolean;
}

export const isChanged = ({ open, changes }: Use): boolean => open.storage.changes > changes;

const NOTHING: readonly never[] = [];

export class Savepoint {
  readonly outer: Savepoint | undefined;
  /**
   * Whether all open collections were written at the savepoint. Only then can changes to collections be undone. A
   * script's savepoint is exact. Other commands' are not, so that a collection is encoded once for all that change it.
   */
  isExact = false;
  /** The size of the workspace's effects that do not count as written since the savepoint. */
  earlierBytes: number;
  /** The workspace's number of planted trees, and its raised write limit, when the savepoint became exact. */
  planted = 0;
  wholeBytesMax = 0;
  #overwrites: KeyMap<Overwrite> | undefined;
  #uses: KeyMap<Use> | undefined;
  #hasReplacedChanged = false;

  constructor(outer: Savepoint | undefined, earlierBytes: number) {
    this.outer = outer;
    this.earlierBytes = earlierBytes;
  }

  get overwrites(): readonly Overwrite[] {
    return this.#overwrites?.list() ?? NOTHING;
  }

  get uses(): readonly Use[] {
    return this.#uses?.list() ?? NOTHING;
  }

  /** Whether a collection has been changed in a way that only an outer savepoint can undo. */
  get isOverrun(): boolean {
    return !this.isExact && (this.#hasReplacedChanged || this.uses.some(isChanged));
  }

  overwriteOf(key: Key): Overwrite | undefined {
    return this.#overwrites?.get(key);
  }

  useOf(key: Key): Use | undefined {
    return this.#uses?.get(key);
  }

  noteUse(open: OpenCollection, wasThere: boolean): void {
    const uses = (this.#uses ??= new KeyMap<Use>());
    const known = uses.get(open.key);
    if (known?.open === open) return;
    this.#hasReplacedChanged ||= known !== undefined && isChanged(known);
    uses.set(open.key, { open, changes: open.storage.changes, wasThere });
  }

  noteEffect(effect: Effect, before: Effect | undefined): void {
    const overwrites = (this.#overwrites ??= new KeyMap<Overwrite>());
    const known = overwrites.get(effect.key);
    if (known === undefined) overwrites.set(effect.key, { before, effect });
    else known.effect = effect;
  }

  /** Forgets what has been undone. */
  reset(): void {
    this.#overwrites = undefined;
    if (this.isExact) this.#uses = undefined;
  }
}
