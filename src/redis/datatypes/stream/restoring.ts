/**
 * `XRESTORE key row value …`: adds rows to a stream. Rows are the key-value pairs in which a stream's entries, groups
 * and consumers are stored (`layout.ts`). `piazza-client` uses the command for streams that are too large for RESTORE.
 *
 * Redis's own commands would take a write for each entry. They also cannot make the id of a deleted entry pending once
 * later entries exist, and in a dump the entries come before the pending ids.
 *
 * Invariant: rows are validated, so a client can only build a stream that ordinary commands could have built.
 */
import { Failure, OK } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { wrongArity } from '../../resp/errors.ts';
import { INTEGER_MAX } from '../../resp/parse/integer.ts';
import { type Row, write } from '../row.ts';
import { argument } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { shiftedValue } from './dumps/contents.ts';
import { Group } from './group.ts';
import { ID_BYTES, ID_MIN } from './id.ts';
import {
  ACTIVITY_BYTES,
  decodeActivity,
  decodeDelivery,
  decodeFields,
  decodeHead,
  type Delivery,
  DELIVERY_BYTES,
  HEAD_VALUE_BYTES,
  idIn,
  isNacked,
  isTurn,
  keyOf,
  NAME_BYTES_MAX,
  namesIn,
  POSITION_BYTES,
  ROW,
  type StreamRow,
} from './layout.ts';
import { create, streamAt } from './opening.ts';
import {
  areInBounds,
  decodeSettings,
  isProducerRow,
  messageKey,
  rememberedBy,
  SETTINGS_BYTES,
  SETTINGS_KEY,
} from './producer-layout.ts';
import type { Stream } from './stream.ts';

const badRow = new Failure('ERR Bad data format');

interface Shape {
  readonly names: number;
  readonly hasId: boolean;
  readonly isValue: (value: Buffer) => boolean;
  /** The key of the row that must exist before this row can be added. */
  readonly parentOf?: (group: Buffer, value: Buffer) => Buffer;
}

const areFields = ({ length }: readonly Buffer[]): boolean => length > 0 && length % 2 === 0;

const isDelivery = ({ deliveredAt, turn }: Delivery): boolean =>
  turn === undefined ? Number.isSafeInteger(deliveredAt) : isTurn(turn);

/**
 * The valid shape of each kind of row. Clients do not send `owned` rows (the index of pending ids by consumer), which
 * are derived from `pending` rows.
 */
const SHAPES: Readonly<Record<number, Shape>> = {
  [ROW.head]: {
    names: 0,
    hasId: false,
    isValue: (value) => value.length === HEAD_VALUE_BYTES && decodeHead(value).removed <= INTEGER_MAX,
  },
  [ROW.group]: { names: 1, hasId: false, isValue: (value) => value.length === POSITION_BYTES },
  [ROW.consumer]: {
    names: 2,
    hasId: false,
    isValue: (value) =>
      value.length === ACTIVITY_BYTES && Object.values(decodeActivity(value)).every(Number.isSafeInteger),
    parentOf: (group) => keyOf(ROW.group, group),
  },
  [ROW.pending]: {
    names: 1,
    hasId: true,
    isValue: (value) => value.length >= DELIVERY_BYTES && isDelivery(decodeDelivery(value)),
    parentOf: (group, value) =>
      isNacked(value) ? keyOf(ROW.group, group) : keyOf(ROW.consumer, group, decodeDelivery(value).consumer),
  },
  [ROW.entry]: { names: 0, hasId: true, isValue: (value) => areFields(decodeFields(value)) },
};

/**
 * Validates a row of the deduplication state of idempotent producers. Clients do not send `order` rows (the index of a
 * producer's messages by entry id), which are derived from `message` rows.
 */
function isSoundOfProducers(row: StreamRow, has: (key: Buffer) => boolean): boolean {
  const [key, value] = row;
  if (key.equals(SETTINGS_KEY)) return value.length === SETTINGS_BYTES && areInBounds(decodeSettings(value));
  const message = rememberedBy(row);
  const isNamed = [message.producer, message.name].every(
    ({ length }) => length > 0 && length <= NAME_BYTES_MAX,
  );
  return isNamed && value.length === ID_BYTES && messageKey(message).equals(key) && has(SETTINGS_KEY);
}

/** Validates a row. `has` returns whether a key is in the stream, or among the command's earlier rows. */
function isSound([key, value]: StreamRow, has: (key: Buffer) => boolean): boolean {
  const kind = key[0] ?? -1;
  const shape = SHAPES[kind];
  if (shape?.isValue(value) !== true) return false;
  const prefix = shape.hasId ? key.subarray(0, -ID_BYTES) : key;
  const names = namesIn(prefix, shape.names);
  if (names.length < shape.names || !keyOf(kind, ...names).equals(prefix)) return false;
  if (names.some(({ length }) => length > NAME_BYTES_MAX)) return false;
  if (kind === ROW.entry) return !idIn(key).equals(ID_MIN);
  return shape.parentOf === undefined || has(shape.parentOf(names[0] ?? EMPTY, value));
}

function areSound(stream: Stream, rows: readonly StreamRow[]): boolean {
  const added = new Set<string>();
  const has = (key: Buffer): boolean => added.has(key.toString('latin1')) || stream.rows.has(key);
  return rows.every((row) => {
    const [key] = row;
    if (key[0] === ROW.group || key[0] === ROW.consumer || key.equals(SETTINGS_KEY))
      added.add(key.toString('latin1'));
    return (isProducerRow(key) ? isSoundOfProducers : isSound)(row, has);
  });
}

const xrestore: Write = (args, writeSet) => {
  if (args.length % 2 === 1) return wrongArity('xrestore');
  const stream = streamAt(args, writeSet);
  const rows = Array.from({ length: args.length / 2 - 1 }, (_, index): StreamRow => {
    return [argument(args, 2 * index + 2), argument(args, 2 * index + 3)];
  });
  if (!areSound(stream, rows)) return badRow;
  create(stream);
  for (const row of rows) {
    const [key] = row;
    const value = shiftedValue(row, writeSet.aheadMs);
    if (isProducerRow(key) && !key.equals(SETTINGS_KEY)) stream.producers.put(rememberedBy(row));
    else if (key[0] !== ROW.pending) stream.putRow(key, value);
    else new Group(stream.rows, namesIn(key, 1)[0] ?? EMPTY).deliver(idIn(key), decodeDelivery(value));
  }
  return OK;
};

export const restoringCommands: readonly Row[] = [
  write('xrestore', xrestore, 'Add a part of a large stream from a backup', {
    event: 'restore',
    remark: 'only in Piazza, for `piazza-client`',
  }),
];
