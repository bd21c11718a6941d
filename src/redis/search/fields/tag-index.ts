/** The index of a TAG field: for each tag, the list of docs (document versions) that have it. */
import type { TagField } from '../schema/index-schema.ts';
import type { DocIdList, VisibleDocs } from '../index/visible-docs.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { Pattern } from '../query/query.ts';
import { Dictionary } from '../structures/dictionary.ts';
import { expand, type Expansion, withPrefix } from '../structures/expansion.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { PostingLists } from '../structures/posting-lists.ts';
import { hasVisibleDoc, type Scope } from '../structures/doc-id-lists.ts';
import { lowerCaseOf } from '../text/case.ts';
import { VALUES_PER_STEP, type Work } from '../work.ts';

/** Longer tags are truncated, because a query cannot pause while it matches a pattern against one tag. */
const TAG_BYTES_MAX = 65_535;
/** The heap overhead of one Buffer or typed array view. */
const VIEW_BYTES = 120;

const isBlank = (byte = 0): boolean => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);

function mayHaveCapitals(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte >= 0x80 || (byte >= 0x41 && byte <= 0x5a)) return true;
  }
  return false;
}

export class TagIndex {
  readonly #field: TagField;
  readonly #isCaseSensitive: boolean;
  readonly #tags: Dictionary;
  readonly #docIds: PostingLists;

  constructor(field: TagField, memory: MemoryAccount) {
    this.#field = field;
    this.#isCaseSensitive = field.flags.has('CASESENSITIVE');
    this.#tags = new Dictionary(memory);
    this.#docIds = new PostingLists(memory);
  }

  /** If the field has no separator, each value is a single tag, and its whitespace is not trimmed. */
  *add(docId: number, values: readonly Buffer[]): Work {
    let tags = 0;
    for (const value of values)
      for (let from = 0; from <= value.length;) {
        from = this.#addNext(docId, value, from) + 1;
        if ((tags += 1) % VALUES_PER_STEP === 0) yield;
      }
  }

  get dictionary(): Pick<Dictionary, 'idOf' | 'textOf'> {
    return this.#tags;
  }

  /** Finds the tags that match the pattern and occur in the snapshot. */
  expand({ kind, text }: Pattern, snapshot: Scope & Pick<VisibleDocs, 'settings'>): Work<Expansion> {
    const cut = kind === 'term' ? text.slice(0, TAG_BYTES_MAX) : text;
    const pattern = { kind, text: this.#isCaseSensitive ? cut : lowerCaseOf(cut) };
    const isWanted = (id: number): boolean => hasVisibleDoc(this.#docIds.of(id), snapshot);
    return expand(this.#tags, pattern, snapshot.settings, isWanted);
  }

  /** The docs that have a tag, also those that are no longer visible. */
  docIdsOf(id: number): DocIdList {
    return this.#docIds.of(id);
  }

  /** The tags of the visible docs, in byte order. */
  *values(snapshot: Scope): Work<Buffer[]> {
    const values: Buffer[] = [];
    const take = (id: number, { length }: string): boolean => {
      if (!hasVisibleDoc(this.#docIds.of(id), snapshot)) return false;
      snapshot.memory.take(VIEW_BYTES + length);
      values.push(this.#tags.bytesOf(id));
      return true;
    };
    yield* withPrefix(this.#tags, '', take, Infinity);
    return values;
  }

  save(image: ImageWriter): void {
    this.#tags.save(image);
    this.#docIds.save(image);
  }

  load(image: ImageReader): void {
    this.#tags.load(image);
    this.#docIds.load(image);
  }

  /** Adds the tag that begins at `start`, and returns the offset of the separator behind it. */
  #addNext(docId: number, value: Buffer, start: number): number {
    if (this.#field.separator === '') {
      this.#addTag(docId, value, 0, value.length);
      return value.length;
    }
    const separator = this.#field.separator.charCodeAt(0);
    let from = start;
    while (from < value.length && isBlank(value[from])) from += 1;
    let end = from;
    while (end < value.length && value[end] !== separator) end += 1;
    let to = end;
    while (to > from && isBlank(value[to - 1])) to -= 1;
    if (to > from || this.#field.flags.has('INDEXEMPTY')) this.#addTag(docId, value, from, to);
    return end;
  }

  #addTag(docId: number, bytes: Buffer, from: number, end: number): void {
    const to = Math.min(end, from + TAG_BYTES_MAX);
    const id =
      !this.#isCaseSensitive && mayHaveCapitals(bytes, from, to)
        ? this.#tags.add(lowerCaseOf(bytes.toString('latin1', from, to)))
        : this.#tags.addBytes(bytes, from, to);
    if (this.#docIds.lastOf(id) !== docId) this.#docIds.push(id, docId);
  }
}
