/** Reads the fields that FT.SEARCH returns for each document. */
import { noteWork } from '../../../common/memory/drawing.ts';
import type { Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { listed } from '../../datatypes/json/text/joining.ts';
import type { HashDocument, SearchDocument } from '../document.ts';
import { replyOf, type Value, weightOf } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Matches } from '../matching/matches.ts';
import type { Work } from '../work.ts';
import type { FieldStyle } from './highlight-options.ts';
import { highlighted } from './highlighting.ts';
import { loaderOf, type Property } from './loading.ts';
import type { ResultPage } from './order.ts';
import { expandedJsonOf, expandedReplyOf } from './replies.ts';
import type { Content, SearchRequest } from './search-request.ts';
import type { PackedElements } from '../../keyspace/packed.ts';

const PROPERTIES_PER_STEP = 32;

const ROOT = Buffer.from('$');

export interface Found {
  readonly request: SearchRequest;
  readonly snapshot: Snapshot;
  readonly matches: Matches;
  readonly page: ResultPage;
}

interface Attribute {
  readonly name: Buffer;
  load(document: SearchDocument, docId: number, place: number): Value | undefined;
}

export class AttributeReader {
  readonly #found: Found;
  readonly #isWhole: boolean;
  readonly #attributes: readonly Attribute[];
  /** The fields to skip when a whole hash is returned: hidden fields, and those already listed in `#attributes`. */
  readonly #omitted: readonly Buffer[];
  readonly #styles = new KeyMap<FieldStyle, string>();

  constructor({ properties, isWhole, styles }: Content, found: Found) {
    const { languageField, scoreField, payloadField } = found.snapshot.schema;
    const hidden = [languageField, scoreField, payloadField].filter((name) => name !== undefined);
    this.#found = found;
    this.#isWhole = isWhole;
    this.#attributes = properties.map((property) => ({
      name: bytesOfText(property.name),
      load: this.#sourceOf(property),
    }));
    this.#omitted = [...hidden.map(bytesOfText), ...this.#attributes.map(({ name }) => name)];
    for (const style of styles) this.#styles.set(style.name, style);
  }

  /**
   * The stored, encoded form of a hash, if the reply shows exactly the hash's fields, unchanged. This is the fast path
   * for hashes.
   */
  verbatimRecordOf(document: SearchDocument): PackedElements | undefined {
    const isVerbatim = this.#isWhole && this.#omitted.length === 0 && this.#styles.size === 0;
    return isVerbatim && document.kind === 'HASH' ? document.record : undefined;
  }

  /**
   * Returns alternating names and values, which are valid until the caller yields. `opened` is the document of `docId`.
   */
  *read(opened: SearchDocument, docId: number, place: number): Work<readonly Reply[]> {
    const { snapshot, matches, request } = this.#found;
    const list: Reply[] = [];
    let document = opened;
    let count = 0;
    let weight = 0;
    for (const attribute of this.#attributes) {
      const value = attribute.load(document, docId, place);
      snapshot.memory.take(weightOf(value));
      weight += weightOf(value);
      if (value !== undefined)
        list.push(
          attribute.name,
          request.isExpanded ? expandedReplyOf(value, snapshot.memory) : replyOf(value),
        );
      if (++count % PROPERTIES_PER_STEP > 0) continue;
      yield;
      document = snapshot.documentOf(docId);
    }
    // Released here because `ResultList.add` charges for this memory again.
    snapshot.memory.release(weight);
    if (this.#isWhole) this.#addDocument(list, document);
    return this.#styles.size === 0
      ? list
      : yield* highlighted(list, this.#styles, { snapshot, matches, docId });
  }

  #sourceOf({ source, name }: Property): Attribute['load'] {
    const { snapshot, matches, request, page } = this.#found;
    const distanceAt = matches.distances.get(name) ?? matches.distances.get(source);
    if (distanceAt !== undefined) return (_document, _docId, place) => distanceAt(place);
    if (!this.#isWhole || snapshot.schema.keyType === 'JSON')
      return loaderOf(source, snapshot, request.isMultiValued);
    // Without RETURN, this property can only be the sort key. For a hash, return the field's original value.
    return (document, _docId, place) =>
      (document.kind === 'HASH' ? document.get(name)?.toString('latin1') : undefined) ??
      page.sortKeyAt(place);
  }

  #addDocument(list: Reply[], document: SearchDocument): void {
    if (document.kind === 'HASH') return this.#addHash(list, document);
    const { request, snapshot } = this.#found;
    const text = request.isMultiValued ? listed([document.text()], '[]') : document.text();
    list.push(ROOT, request.isExpanded ? expandedJsonOf(text, snapshot.memory) : text);
  }

  #addHash(list: Reply[], document: HashDocument): void {
    const all = document.all();
    for (let at = 0; at < all.length; at += 2) {
      noteWork();
      const name = all[at] ?? EMPTY;
      if (!this.#omitted.some((omitted) => omitted.length === name.length && omitted.equals(name)))
        list.push(name, all[at + 1]);
    }
  }
}
