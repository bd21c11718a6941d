/**
 * The wire format of the server-to-server pub/sub mesh (`mesh.ts`). A frame is encoded like a RESP command:
 *
 *     frame    ack item …              `ack`: the number of the last item that the sender has received
 *     item     number kind name value
 *
 * | kind | name | value |
 * | --- | --- | --- |
 * | `publish`, `spublish` | a channel | the message |
 * | `channel`, `pattern`, `shard` | a name | how many subscribers it has at the sender now |
 * | `missed` | a channel with messages that the receiver was not sent | `channel`, `shard`, or `all` for any channel |
 * | `pending` | a channel on which a script publishes if it is committed | `channel` or `shard` |
 * | `settled` | | the number of a `pending` item whose messages were now sent or cancelled |
 * | `table` | | starts a list of all the sender's subscriptions. The value `again` asks for the receiver's list |
 * | `complete` | | ends that list |
 *
 * The mesh passes other kinds of item on to its process, which ignores unknown kinds.
 */
import { EMPTY } from '../../common/util/empty.ts';

export interface Item {
  readonly kind: string;
  readonly name: Buffer;
  readonly value: Buffer;
}

/** A server numbers its items for all peers in one sequence, so the numbers that one peer gets have gaps. */
export interface NumberedItem extends Item {
  readonly number: number;
}

export interface Frame {
  readonly ack: number;
  readonly items: readonly NumberedItem[];
}

const ARGS_PER_ITEM = 4;

/** What an item takes in memory besides its bytes, roughly. */
const ITEM_BYTES = 256;

export const weightOf = ({ name, value }: Item): number => ITEM_BYTES + name.length + value.length;

/** Makes an item from strings with one character per byte. */
export const itemOf = (kind: string, name = '', value = ''): Item => ({
  kind,
  name: Buffer.from(name, 'latin1'),
  value: Buffer.from(value, 'latin1'),
});

export function argsOfFrame({ ack, items }: Frame): readonly (Buffer | string)[] {
  const args: (Buffer | string)[] = [`${ack}`];
  for (const { number, kind, name, value } of items) args.push(`${number}`, kind, name, value);
  return args;
}

/** Decodes a frame; undefined if it is malformed. */
export function frameIn(args: readonly Buffer[]): Frame | undefined {
  const ack = numberIn(args[0] ?? EMPTY);
  if (ack === undefined || args.length % ARGS_PER_ITEM !== 1) return undefined;
  const items: NumberedItem[] = [];
  for (let at = 1; at < args.length; at += ARGS_PER_ITEM) {
    const [digits = EMPTY, kind = EMPTY, name = EMPTY, value = EMPTY] = args.slice(at, at + ARGS_PER_ITEM);
    const number = numberIn(digits);
    if (number === undefined) return undefined;
    items.push({ number, kind: kind.toString('latin1'), name, value });
  }
  return { ack, items };
}

export function numberIn(digits: Buffer): number | undefined {
  const text = digits.toString('latin1');
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}
