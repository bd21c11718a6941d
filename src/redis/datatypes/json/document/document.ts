/**
 * The JSON document at a key, as a command reads and changes it.
 *
 * A small document is stored as a single value (a record). Its text is split into pieces on B+ tree pages if it exceeds
 * 256 KiB when written as a whole, or 16 KiB after a partial update. Overwriting the whole document can make it a
 * single record again.
 *
 * Invariants
 *   1. A change rewrites only the pieces that it touches, and their short neighbours.
 *   2. Changing or overwriting a document keeps its time to live.
 */
import type { Key } from '../../../../common/ids.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { joined } from '../../../../common/util/slices.ts';
import type { Data } from '../../../keyspace/data.ts';
import { type Entry, isOfType } from '../../../keyspace/entry.ts';
import { isLarge, type Large, largeIn } from '../../../keyspace/pages/large.ts';
import { decodeContents, encodeContents } from '../../../keyspace/record.ts';
import { DAMAGED } from '../../../keyspace/command-error.ts';
import { NEVER } from '../../../keyspace/time.ts';
import type { WriteSet } from '../../../keyspace/write-set.ts';
import { DOCUMENT_TOO_LARGE, WRONG_KEY_TYPE } from '../errors.ts';
import { jsonType } from '../type.ts';
import type { Layout } from '../../../keyspace/layouts.ts';
import { EXTENT_BYTES_MIN, Extents } from './extents.ts';
import { type Node, nodeOf, rootOf } from './node.ts';
import { outlineOf, type Outline } from './outline.ts';
import { OutlineUpdate } from './outline-update.ts';
import { PagedText, piecesOn, startsOf } from './paged-text.ts';
import { DOCUMENT_BYTES_MAX, elementsOf, sizesFor, versionAfter } from './record.ts';
import { Excerpt, type Splice, spliced, totalGrowthOf } from './text.ts';

export const isDocument = (entry: Entry | undefined): entry is Entry => isOfType(entry, jsonType);

/** @throws CommandError if the key holds another type. */
export function entryOfDocument(name: Key, data: Data): Entry | undefined {
  const found = data.entry(name);
  if (found !== undefined && !isOfType(found, jsonType)) throw WRONG_KEY_TYPE;
  return found;
}

/** @throws CommandError if the key holds another type. */
export function documentAt(name: Key, data: Data): Document | undefined {
  const found = entryOfDocument(name, data);
  return found && new Document(name, found, data);
}

/**
 * Stores a document, replacing the key's value.
 * @throws CommandError if the text is too long.
 */
export function storeText(name: Key, text: Buffer, writeSet: WriteSet, expiresAt = NEVER): void {
  putElements(name, elementsOf(checked(text), sizesFor(writeSet.recordBytes)), writeSet, expiresAt);
}

function checked(text: Buffer): Buffer {
  if (text.length > DOCUMENT_BYTES_MAX) throw DOCUMENT_TOO_LARGE;
  return text;
}

function putElements(name: Key, texts: readonly Buffer[], writeSet: WriteSet, expiresAt: number): void {
  const value = encodeContents(jsonType, false, { texts, scores: [] });
  writeSet.put(name, { value, isCollection: true, expiresAt });
}

export class Document {
  readonly name: Key;
  readonly #data: Data;
  readonly #expiresAt: number;
  /** A document on pages has `#large`. A document in one record has `#elements` instead. */
  readonly #large: Large | undefined;
  readonly #elements: readonly Buffer[] = [];
  #root: Node | undefined;

  /** @throws CommandError if the stored document is damaged. */
  constructor(name: Key, { value, expiresAt }: Entry, data: Data) {
    this.name = name;
    this.#data = data;
    this.#expiresAt = expiresAt;
    if (isLarge(value)) this.#large = largeIn(jsonType, value, data.pages);
    else this.#elements = decodeContents(jsonType.layout, value)?.texts ?? [];
    if ((this.#large?.elements.size ?? this.#elements.length) < 2) throw DAMAGED;
  }

  /** The whole text of the document. Unlike `root`, this does not build the outline (the index of the text). */
  text(): Buffer {
    return textOfPieces(this.#pieces());
  }

  get root(): Node {
    return (this.#root ??= this.#findRoot());
  }

  /**
   * Stores the changed text. The document and its nodes must not be used afterwards.
   * @throws CommandError if the text would be too long.
   */
  change(splices: readonly Splice[], writeSet: WriteSet): void {
    const { source, end } = this.root;
    const length = end + totalGrowthOf(splices);
    if (length > DOCUMENT_BYTES_MAX) throw DOCUMENT_TOO_LARGE;
    const sizes = sizesFor(writeSet.recordBytes);
    if (this.#large !== undefined && source instanceof PagedText && length > sizes.shortBytes)
      return this.#changePages(this.#large, source, splices, writeSet);
    const text = spliced(source, 0, end, splices);
    putElements(this.name, elementsOf(text, { ...sizes, uncutBytes: 0 }), writeSet, this.#expiresAt);
    if (length <= sizes.shortBytes) this.#keepExtents(text, splices);
  }

  #keepExtents(changed: Buffer, [splice, second]: readonly Splice[]): void {
    const { extents } = this.root.source;
    if (extents?.isEmpty !== false || splice?.appended === undefined || second !== undefined) return;
    this.#data.layouts?.extents.set(this.name, extents.afterAppend(changed, splice.from, splice.appended));
  }

  #changePages(large: Large, text: PagedText, splices: readonly Splice[], writeSet: WriteSet): void {
    const { outline, end } = this.root;
    const { pieceBytes } = sizesFor(writeSet.recordBytes);
    const before = this.#version();
    const version = versionAfter(before, splices, pieceBytes);
    const changed = text.changed(splices, pieceBytes);
    large.elements.replace(0, [version]);
    const isReplaced = splices[0]?.from === 0;
    if (!isReplaced) {
      const updated = outline && new OutlineUpdate(changed, splices, pieceBytes).of(outline, 0, end);
      const layout = { starts: changed.starts, outline: updated };
      writeSet.layouts?.set(version.toString('latin1'), layout, before.toString('latin1'));
    }
    writeSet.putLarge(this.name, large, this.#expiresAt);
  }

  #findRoot(): Node {
    const version = this.#version().toString('latin1');
    if (version === '') return this.#shortRoot(this.text());
    const layout = this.#data.layouts?.get(version) ?? this.#newLayout(version);
    const { starts } = layout;
    const outline = layout.outline as Outline | undefined; // Only this class fills the cache.
    if (this.#large === undefined) return nodeOf(this.text(), outline);
    return rootOf(new PagedText(this.#large.elements, starts), starts.at(-1) ?? 0, outline);
  }

  #shortRoot(text: Buffer): Node {
    if (text.length < EXTENT_BYTES_MIN) return nodeOf(text);
    const kept = this.#data.layouts?.extents.get(this.name);
    const extents = kept instanceof Extents && kept.text.equals(text) ? kept.copy() : new Extents(text);
    return rootOf(new Excerpt(text, 0, 0, extents), text.length, undefined);
  }

  #newLayout(version: string): Layout {
    const pieces = this.#pieces();
    const { pieceBytes } = sizesFor(this.#data.recordBytes);
    const layout = { starts: startsOf(pieces), outline: outlineOf(textOfPieces(pieces), pieceBytes) };
    this.#data.layouts?.set(version, layout);
    return layout;
  }

  #version(): Buffer {
    return (this.#large === undefined ? this.#elements : this.#large.elements.at(0))?.[0] ?? EMPTY;
  }

  #pieces(): readonly Buffer[] {
    return this.#large === undefined ? this.#elements.slice(1) : piecesOn(this.#large.elements);
  }
}

const textOfPieces = (pieces: readonly Buffer[]): Buffer =>
  pieces.length === 1 ? (pieces[0] ?? EMPTY) : joined(pieces);
