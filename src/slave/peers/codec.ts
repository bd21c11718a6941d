/**
 * Encodes and decodes the messages between slaves.
 *
 *     PeerMessage ──encodePeer──► parts ──link──► frame ──decodePeer──► PeerMessage, or undefined
 *
 * The codecs are hand-written, because they are on the hot path of replication, and there are few layouts. `layout.ts`
 * describes the layouts, and `envelope.ts` the common frame header. The protocol version is sent once per link, in the
 * handshake; this file supports a single version.
 *
 * Decoding never throws: any bytes give a message or undefined. It validates the message itself (ranges, checksums,
 * that entries belong to the right partition), but not the sender's right to send it. It allocates at most a small
 * multiple of the frame's size, because list lengths are derived from that size.
 */
import { epoch, type Partition } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { putBytes } from '../../common/util/short-copy.ts';
import type { FieldReader, FieldWriter } from '../../common/wire/fields.ts';
import { entriesOf, open, seal, startFrame, tailOf } from './envelope.ts';
import {
  ackItem,
  candidacyItem,
  commitItem,
  electedItem,
  EPOCH_ITEM_BYTES,
  epochItem,
  type Layout,
  pingItem,
  place,
  POSITION_BYTES,
  positionItem,
  probeItem,
  readPosition,
  renewItem,
  supportItem,
  voteItem,
  voteRequestItem,
  writePosition,
} from './layout.ts';
import { type AppendItem, COPY_MODES, type EpochItem, type PeerMessage } from './messages.ts';
import { dedupEntriesIn, effectsOf, encodeProposals, type Entry } from '../log/entry.ts';

type Kind = PeerMessage['kind'];
type Of<K extends Kind> = Extract<PeerMessage, { readonly kind: K }>;

interface Codec<Message extends PeerMessage> {
  /** The first byte of a frame. Type 1 is reserved for the handshake (hello). */
  readonly type: number;
  /** Whether the frame has a tail: log entries that follow its head (the message's own fields). */
  readonly hasTail: boolean;
  encode(message: Message): readonly Buffer[];
  /** Decodes a frame's head and tail. The caller discards the result unless exactly the whole head was consumed. */
  decode(head: FieldReader, tail: Buffer): Message | undefined;
}

const COUNT_BYTES = 6;
const LENGTH_BYTES = 4;
const FLAG_BYTES = 1;
const MODE_BYTES = 1;
const CLOCK_BYTES = 8;

const append: Codec<Of<'append'>> = {
  type: 2,
  hasTail: true,
  encode({ sentAt, items }) {
    for (const { partition, entry } of items) {
      invariant(partition === entry.partition, 'an append names the partition of its entry');
    }
    return [encodeTimed(this.type, sentAt, place, items), ...tailOf(items.map(({ entry }) => entry))];
  },
  decode(head, tail) {
    const sentAt = head.f64();
    const places = itemsOf(head, place);
    const entries = entriesOf(tail);
    if (entries?.length !== places.length) return undefined;
    const items: AppendItem[] = [];
    for (const [index, entry] of entries.entries()) {
      const at = places[index];
      if (at) items.push({ partition: entry.partition, epoch: at.epoch, committed: at.committed, entry });
    }
    return { kind: 'append', sentAt, items };
  },
};

type ListOf<Item> = PeerMessage & { readonly items: readonly Item[] };

/** The codec for a message that is only a list. */
const listCodec = <Item, Message extends ListOf<Item>>(
  type: number,
  layout: Layout<Item>,
  messageOf: (items: readonly Item[]) => Message,
): Codec<Message> => ({
  type,
  hasTail: false,
  encode: ({ items }) => [encodeList(type, layout, items)],
  decode: (head) => messageOf(itemsOf(head, layout)),
});

type TimedListOf<Item> = ListOf<Item> & ({ readonly sentAt: number } | { readonly echo: number });

/**
 * The codec for a list with the time at which the request was sent, by the requester's clock. The reply echoes that
 * time.
 */
const timedCodec = <Item, Message extends TimedListOf<Item>>(
  type: number,
  layout: Layout<Item>,
  messageOf: (at: number, items: readonly Item[]) => Message,
): Codec<Message> => ({
  type,
  hasTail: false,
  encode: (message) => [
    encodeTimed(type, 'sentAt' in message ? message.sentAt : message.echo, layout, message.items),
  ],
  decode: (head) => messageOf(head.f64(), itemsOf(head, layout)),
});

const renew: Codec<Of<'renew'>> = {
  type: 29,
  hasTail: false,
  encode({ sentAt, after, items }) {
    const writer = startFrame(this.type, 2 * CLOCK_BYTES + sizeOf(renewItem, items));
    writer.f64(sentAt);
    writer.f64(after);
    for (const item of items) renewItem.write(writer, item);
    return [seal(writer)];
  },
  decode: (head) => ({
    kind: 'renew',
    sentAt: head.f64(),
    after: head.f64(),
    items: itemsOf(head, renewItem),
  }),
};

const catchUp: Codec<Of<'catch-up'>> = {
  type: 9,
  hasTail: true,
  encode({ item }) {
    const { round, sentAt, entries, end } = item;
    const writer = startOfOne(
      this.type,
      item,
      COUNT_BYTES + CLOCK_BYTES + FLAG_BYTES + (end ? POSITION_BYTES : 0),
    );
    writer.u48(round);
    writer.f64(sentAt);
    writer.flag(end !== undefined);
    if (end) writePosition(writer, end);
    return [seal(writer), ...tailOf(entries)];
  },
  decode(head, tail) {
    const about = epochItem.read(head);
    const round = head.u48();
    const sentAt = head.f64();
    const end = head.flag() ? readPosition(head) : undefined;
    const entries = entriesFor(about.partition, tail);
    return entries && { kind: 'catch-up', item: { ...about, round, sentAt, entries, end } };
  },
};

const fetch: Codec<Of<'fetch'>> = {
  type: 10,
  hasTail: false,
  encode(message) {
    const writer = startOfOne(this.type, message, COUNT_BYTES);
    writer.u48(message.after);
    return [seal(writer)];
  },
  decode: (head) => ({ kind: 'fetch', ...epochItem.read(head), after: head.u48() }),
};

const fetched: Codec<Of<'fetched'>> = {
  type: 11,
  hasTail: true,
  encode({ item }) {
    const writer = startOfOne(this.type, item, COUNT_BYTES + FLAG_BYTES);
    writer.u48(item.after);
    writer.flag(item.isTooOld);
    return [seal(writer), ...tailOf(item.entries)];
  },
  decode(head, tail) {
    const about = epochItem.read(head);
    const after = head.u48();
    const isTooOld = head.flag();
    const entries = entriesFor(about.partition, tail);
    return entries && { kind: 'fetched', item: { ...about, after, entries, isTooOld } };
  },
};

const takeOver: Codec<Of<'take-over'>> = {
  type: 28,
  hasTail: false,
  encode(message) {
    const writer = startOfOne(this.type, message, COUNT_BYTES);
    writer.u48(message.highest);
    return [seal(writer)];
  },
  decode: (head) => ({ kind: 'take-over', ...epochItem.read(head), highest: head.epoch() }),
};

const round: Codec<Of<'round'>> = {
  type: 31,
  hasTail: false,
  encode({ bytes }) {
    const writer = startFrame(this.type, LENGTH_BYTES + bytes.length);
    writer.bytes(bytes);
    return [seal(writer)];
  },
  decode: (head) => ({ kind: 'round', bytes: Buffer.from(head.bytes()) }),
};

const copyBegin: Codec<Of<'copy-begin'>> = {
  type: 12,
  hasTail: false,
  encode(message) {
    const writer = startOfOne(this.type, message, COUNT_BYTES + MODE_BYTES + POSITION_BYTES);
    writer.u48(message.grow);
    writer.u8(COPY_MODES.indexOf(message.mode));
    writePosition(writer, message.base);
    return [seal(writer)];
  },
  decode(head) {
    const about = epochItem.read(head);
    const grow = head.epoch();
    const mode = COPY_MODES[head.u8()];
    const base = readPosition(head);
    return mode && { kind: 'copy-begin', ...about, grow, mode, base };
  },
};

const copyOffer: Codec<Of<'copy-offer'>> = {
  type: 15,
  hasTail: false,
  encode(message) {
    const writer = startOfOne(this.type, message, COUNT_BYTES + POSITION_BYTES);
    writer.u48(message.grow);
    writePosition(writer, message.has);
    return [seal(writer)];
  },
  decode: (head) => ({
    kind: 'copy-offer',
    ...epochItem.read(head),
    grow: head.epoch(),
    has: readPosition(head),
  }),
};

const copyState: Codec<Of<'copy-state'>> = {
  type: 13,
  hasTail: false,
  encode(message) {
    const writer = startOfOne(this.type, message, 2 * COUNT_BYTES + FLAG_BYTES + POSITION_BYTES);
    writer.u48(message.grow);
    writer.u48(message.next);
    writer.flag(message.isOnward);
    writePosition(writer, message.base);
    return [seal(writer)];
  },
  decode: (head) => ({
    kind: 'copy-state',
    ...epochItem.read(head),
    grow: head.epoch(),
    next: head.u48(),
    isOnward: head.flag(),
    base: readPosition(head),
  }),
};

const CARRIER = { epoch: epoch(0), seq: 0, previousEpoch: epoch(0) };

/** Snapshot records are encoded as the effects of a log entry, to reuse that format's checksum and validation. */
const copyPart: Codec<Of<'copy-part'>> = {
  type: 14,
  hasTail: true,
  encode({ part }) {
    const writer = startOfOne(this.type, part, 3 * COUNT_BYTES + FLAG_BYTES);
    writer.u48(part.grow);
    writer.u48(part.number);
    writer.u48(part.committed);
    writer.flag(part.isLast);
    const { partition, records: effects, dedupEntries: bytes, stamp } = part;
    const putInto = (target: Buffer, at: number): number => putBytes(target, at, bytes);
    const carrier = {
      ...CARRIER,
      partition,
      stamp,
      effects,
      dedupEntries: { length: bytes.length, putInto },
    };
    return [seal(writer), ...tailOf(encodeProposals([carrier]))];
  },
  decode(head, tail) {
    const about = epochItem.read(head);
    const grow = head.epoch();
    const number = head.u48();
    const committed = head.u48();
    const isLast = head.flag();
    const carriers = entriesFor(about.partition, tail);
    const carrier = carriers?.length === 1 ? carriers[0] : undefined;
    if (carrier === undefined) return undefined;
    const { stamp } = carrier;
    const records = effectsOf(carrier);
    const dedupEntries = dedupEntriesIn(carrier);
    if (!records.every((effect) => effect.kind !== 'patch')) return undefined;
    return {
      kind: 'copy-part',
      part: { ...about, grow, number, committed, records, dedupEntries, stamp, isLast },
    };
  },
};

const codecs: { readonly [K in Kind]: Codec<Of<K>> } = {
  append,
  renew,
  'catch-up': catchUp,
  fetch,
  fetched,
  'copy-begin': copyBegin,
  'copy-offer': copyOffer,
  'copy-state': copyState,
  'copy-part': copyPart,
  ping: timedCodec(4, pingItem, (sentAt, items) => ({ kind: 'ping', sentAt, items })),
  pong: timedCodec(5, epochItem, (echo, items) => ({ kind: 'pong', echo, items })),
  renewed: timedCodec(30, epochItem, (echo, items) => ({ kind: 'renewed', echo, items })),
  query: timedCodec(16, epochItem, (sentAt, items) => ({ kind: 'query', sentAt, items })),
  version: timedCodec(17, commitItem, (echo, items) => ({ kind: 'version', echo, items })),
  probe: timedCodec(7, probeItem, (sentAt, items) => ({ kind: 'probe', sentAt, items })),
  position: timedCodec(8, positionItem, (echo, items) => ({ kind: 'position', echo, items })),
  ack: listCodec(3, ackItem, (items) => ({ kind: 'ack', items })),
  commit: listCodec(6, commitItem, (items) => ({ kind: 'commit', items })),
  'vote-request': listCodec(23, voteRequestItem, (items) => ({ kind: 'vote-request', items })),
  vote: listCodec(24, voteItem, (items) => ({ kind: 'vote', items })),
  candidacy: listCodec(25, candidacyItem, (items) => ({ kind: 'candidacy', items })),
  support: listCodec(26, supportItem, (items) => ({ kind: 'support', items })),
  elected: listCodec(27, electedItem, (items) => ({ kind: 'elected', items })),
  'take-over': takeOver,
  round,
};

const byType: ReadonlyMap<number, Codec<PeerMessage>> = new Map(
  Object.values<Codec<PeerMessage>>(codecs).map((codec) => [codec.type, codec]),
);

/**
 * The parts of one frame; the first part begins with the frame's type. Entries are slices of the buffers that hold
 * them.
 */
export function encodePeer(message: PeerMessage): readonly Buffer[] {
  const codec: Codec<PeerMessage> = codecs[message.kind];
  return codec.encode(message);
}

/** Returns undefined for a protocol violation: the frame is damaged, or no slave would send it. */
export function decodePeer(frame: Buffer): PeerMessage | undefined {
  const opened = open(frame);
  if (opened === undefined) return undefined;
  const codec = byType.get(opened.type);
  if (codec === undefined || (opened.tail.length > 0 && !codec.hasTail)) return undefined;
  const message = codec.decode(opened.head, opened.tail);
  return opened.head.isDone() ? message : undefined;
}

/** Encodes the request's send time, by the requester's clock, followed by a list. */
function encodeTimed<T>(type: number, at: number, layout: Layout<T>, items: readonly T[]): Buffer {
  const writer = startFrame(type, CLOCK_BYTES + sizeOf(layout, items));
  writer.f64(at);
  for (const item of items) layout.write(writer, item);
  return seal(writer);
}

function encodeList<T>(type: number, layout: Layout<T>, items: readonly T[]): Buffer {
  const writer = startFrame(type, sizeOf(layout, items));
  for (const item of items) layout.write(writer, item);
  return seal(writer);
}

function sizeOf<T>(layout: Layout<T>, items: readonly T[]): number {
  let bytes = 0;
  for (const item of items) bytes += layout.bytes(item);
  return bytes;
}

function itemsOf<T>(head: FieldReader, layout: Layout<T>): readonly T[] {
  const items: T[] = [];
  while (head.left > 0) items.push(layout.read(head));
  return items;
}

function startOfOne(type: number, { partition, epoch }: EpochItem, moreBytes: number): FieldWriter {
  const writer = startFrame(type, EPOCH_ITEM_BYTES + moreBytes);
  writer.u16(partition);
  writer.u48(epoch);
  return writer;
}

/** The entries of a tail, if all of them belong to this partition. */
function entriesFor(partition: Partition, tail: Buffer): readonly Entry[] | undefined {
  const entries = entriesOf(tail);
  return entries?.every((entry) => entry.partition === partition) ? entries : undefined;
}
