/**
 * Replies that list a range of a collection. Long replies are produced in several parts (`keyspace/reply-part.ts`). A
 * reply that fits in one part is written from the collection's pages straight into the client's buffer, without an
 * object for each element. Longer replies, and replies within scripts and transactions, are built as ordinary `Reply`
 * values.
 */
import { flat } from '../../common/util/add-to.ts';
import {
  isList,
  Listing,
  type ListingWriter,
  type Members,
  Pairs,
  type Reply,
  Rows,
} from '../../common/reply.ts';
import type { PackedElements } from '../keyspace/packed.ts';
import { type Items, PagedItems, type PageRun } from '../keyspace/pages/items.ts';
import type { Protocol } from '../resp/writer.ts';
import { type ReplyPart, type Listable, listed, type Places } from '../keyspace/reply-part.ts';

type Listed = Pairs | Members | Rows | readonly Reply[];

/** Where an element is written to, and how it is stored on its page. */
export interface ElementOutput {
  readonly writer: ListingWriter;
  readonly protocol: Protocol;
  /** The length of the checksum or score that a page stores before each field or member. 0 if there is none. */
  readonly prefixBytes: number;
}

/** Two ways to produce the same reply: as a `Reply` value, or written directly as RESP. */
export interface Shape<Item> {
  replyOf(items: readonly Item[]): Listed;
  writeHeader(to: ElementOutput, count: number): void;
  writeElement(to: ElementOutput, page: PackedElements, place: number): void;
  /** The number of RESP strings and headers that are written for this element. The default is 2. */
  framesAt?(page: PackedElements, place: number): number;
}

/** An upper bound for the RESP framing of a string. It is also enough for a score including its framing. */
const FRAME_BYTES = 32;

export const writeArrayHeader = ({ writer }: ElementOutput, count: number): void =>
  writer.writeHeader('*', count);

export function writeName({ writer, prefixBytes }: ElementOutput, page: PackedElements, place: number): void {
  writer.writePart(page.bytes, page.textStartAt(place) + prefixBytes, page.textEndAt(place));
}

export function writeValue({ writer }: ElementOutput, page: PackedElements, place: number): void {
  writer.writePart(page.bytes, page.valueStartAt(place), page.startOf(place + 1));
}

/** The shape of a reply that is an array of each element's first text, such as a field's name. */
export const namesBy = <Item>(nameOf: (item: Item) => Buffer): Shape<Item> => ({
  replyOf: (items) => items.map(nameOf),
  writeHeader: writeArrayHeader,
  writeElement: writeName,
});

/** Builds the reply for a range of `items`, or only the requested `part` of that reply. */
export function listing<Item extends Listable>(
  items: Items<Item>,
  part: ReplyPart | undefined,
  shape: Shape<Item>,
  places: Places = {},
): Reply {
  const whole = part?.from === 0 && isOnPages(items) ? wholeOf(items, part, shape, places) : undefined;
  return whole ?? shape.replyOf(listed(items, part, places));
}

const isOnPages = <Item>(items: Items<Item>): items is PagedItems<Item> => items instanceof PagedItems;

/**
 * A reply that is written straight from the pages. Returns undefined if the range is empty, or does not fit in one
 * part.
 */
function wholeOf<Item>(
  items: PagedItems<Item>,
  part: ReplyPart,
  shape: Shape<Item>,
  { from = 0, to = items.length, isReversed = false }: Places,
): Listing | undefined {
  const { length, prefixBytes } = items;
  const count = to - from;
  if (count <= 0 || count > part.elements) return undefined;
  const span = isReversed ? { from: length - to, to: length - from, isReversed } : { from, to, isReversed };
  const { runs, bytes } = items.runsOf(span, part.bytes);
  if (bytes > part.bytes) return undefined;
  part.total = part.next = count;
  return new Listing({
    weight: bytes + FRAME_BYTES * (1 + framesIn(runs, shape)),
    writeTo(writer, protocol) {
      const target = { writer, protocol, prefixBytes };
      shape.writeHeader(target, count);
      for (const run of runs)
        for (let done = 0; done < run.to - run.from; done += 1)
          shape.writeElement(target, run.page, placeIn(run, done, isReversed));
    },
    elements() {
      const itemsOf = (run: PageRun): readonly Item[] =>
        Array.from({ length: run.to - run.from }, (_, done) =>
          items.itemAt(run.page, placeIn(run, done, isReversed)),
        );
      return flatElementsOf(shape.replyOf(flat(runs.map(itemsOf))));
    },
  });
}

function framesIn<Item>(runs: readonly PageRun[], shape: Shape<Item>): number {
  let frames = 0;
  for (const { page, from, to } of runs)
    for (let place = from; place < to; place += 1) frames += shape.framesAt?.(page, place) ?? 2;
  return frames;
}

const placeIn = ({ from, to }: PageRun, done: number, isReversed: boolean): number =>
  isReversed ? to - 1 - done : from + done;

function flatElementsOf(reply: Listed): readonly Reply[] {
  if (reply instanceof Pairs)
    return reply.entries.flat().map((one) => (typeof one === 'string' ? Buffer.from(one) : one));
  if (reply instanceof Rows) return flat(reply.rows);
  return isList(reply) ? reply : reply.elements;
}
