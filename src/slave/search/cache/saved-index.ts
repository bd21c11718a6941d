/**
 * The file of one index, and the keys that have changed since it was last written.
 *
 * Invariant: while `isValid`, a key whose document differs from the image is stale in the image, is listed in the file,
 * or is in `#unlisted`.
 */
import type { Key } from '../../../common/ids.ts';
import type { Task } from '../../../common/task.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { sha1 } from '../../../common/util/sha1.ts';
import type { IndexManager } from '../../../redis/search/index/index-manager.ts';
import type { SearchIndex } from '../../../redis/search/index/search-index.ts';
import type { Segment } from '../../../redis/search/index/segment.ts';
import { type Image, ImageReader, ImageWriter } from '../../../redis/search/structures/image.ts';
import type { CacheFiles } from './cache-files.ts';
import { damaged, type FileEnd, readImage, startOf, writeImage } from './image-file.ts';
import type { ListedIndex } from './manifest.ts';

/** The memory of the unlisted keys of all indexes. */
export interface Unlisted {
  bytes: number;
}

/** If the disk falls this far behind the writers, an index gives up its file. */
const UNLISTED_BYTES_MAX = 32 << 20;
const KEY_BYTES = 64;

/** Reading one list from the file takes as long as indexing this many documents. */
const CHANGES_A_LIST = 8;

/** Writing an image takes as long as indexing about a hundredth of its documents, and wears the disk. */
const CHANGED_SHARE = 1 / 16;

export const graphFilesOf = ({ fields }: Segment): readonly string[] =>
  fields.graphs.flatMap(({ all }) => all.map(({ file }) => file.name));

const coveredBy = ({ fields }: Segment): number =>
  fields.graphs.reduce((sum, { quantized, uncovered }) => sum + quantized.count - uncovered, 0);

export class SavedIndex {
  listed: ListedIndex;
  readonly #index: SearchIndex;
  readonly #all: Unlisted;
  /** For each key, whether any of its writes has made it a collection. */
  #unlisted = new KeyMap<boolean>();
  #unlistedBytes = 0;
  /** The work that a start would have to repeat, in documents. */
  #changes = 0;
  #covered = 0;

  constructor(index: SearchIndex, listed: ListedIndex, all: Unlisted) {
    this.listed = listed;
    this.#index = index;
    this.#all = all;
    index.onChange = this.note;
  }

  /** Takes an image at once, which `write` must then write. */
  static of(index: SearchIndex, file: string, all: Unlisted): { saved: SavedIndex; image: Image } {
    const { segment, schema, layout } = index;
    const image = new ImageWriter();
    segment.save(image);
    const graphs = graphFilesOf(segment);
    const listed = {
      name: schema.name,
      schema: sha1(layout),
      end: startOf(file),
      bytes: segment.memory.bytes,
      graphs,
    };
    const saved = new SavedIndex(index, listed, all);
    saved.#changes = segment.backlog;
    saved.#covered = coveredBy(segment);
    return { saved, image };
  }

  get isValid(): boolean {
    return this.#index.onChange === this.note;
  }

  isOutdated(changesMin: number): boolean {
    const { segment } = this.#index;
    const changes = this.#changes + this.#unlisted.size + Math.abs(coveredBy(segment) - this.#covered);
    return changes >= Math.max(changesMin, CHANGED_SHARE * segment.live.count);
  }

  readonly note = (name: Key, isCollection: boolean): void => {
    const known = this.#unlisted.get(name);
    if (known === undefined || (isCollection && !known)) this.#unlisted.set(name, isCollection);
    if (known !== undefined) return;
    this.#unlistedBytes += KEY_BYTES + name.length;
    this.#all.bytes += KEY_BYTES + name.length;
    if (this.#all.bytes > UNLISTED_BYTES_MAX) this.close();
  };

  close(): void {
    if (this.isValid) this.#index.onChange = undefined;
    this.#takeUnlisted();
  }

  /** The list of the keys that have changed, if any, which `write` must then write. */
  takeList(): Image | undefined {
    const texts = [...this.#takeUnlisted()].map(([name]) => name);
    if (texts.length > 0) this.#changes += CHANGES_A_LIST + texts.length;
    return texts.length === 0 ? undefined : { numbers: [], texts, arrays: [] };
  }

  *write(files: CacheFiles, image: Image): Task {
    this.listed = { ...this.listed, end: yield* writeImage(files, this.listed.end, image) };
  }

  /** Reads the file while the index is being built. Returns whether that has ended the build. */
  *load(files: CacheFiles, manager: IndexManager): Task<boolean> {
    const index = this.#index;
    const segment = index.beginLoad();
    const isWanted = (): boolean => this.isValid && index.loading === segment && !index.segment.isFilled;
    try {
      if (!isWanted() || !(yield* this.#read(files, segment, isWanted))) return false;
      for (const [name, isCollection] of this.#unlisted) segment.mark(name, isCollection);
      if (segment.broken !== undefined) throw segment.broken.error;
      this.#covered = coveredBy(segment);
      manager.adopt(index, segment);
      return true;
    } finally {
      index.endLoad();
    }
  }

  *#read(files: CacheFiles, segment: Segment, isWanted: () => boolean): Task<boolean> {
    const { name, length, checksum } = this.listed.end;
    const first = yield* readImage(files, startOf(name), (bytes) => segment.memory.take(bytes));
    segment.load(new ImageReader(first.image));
    let end: FileEnd = first.end;
    while (end.length < length && isWanted()) {
      const list = yield* readImage(files, end);
      for (const key of list.image.texts) segment.mark(key as Key, true); // `takeList` has written keys.
      this.#changes += CHANGES_A_LIST + list.image.texts.length;
      ({ end } = list);
    }
    if (!isWanted()) return false;
    if (end.length !== length || end.checksum !== checksum) throw damaged(name);
    return true;
  }

  #takeUnlisted(): KeyMap<boolean> {
    const taken = this.#unlisted;
    this.#unlisted = new KeyMap();
    this.#all.bytes -= this.#unlistedBytes;
    this.#unlistedBytes = 0;
    return taken;
  }
}
