/** The replies and errors that several commands on streams share. */
import { fault } from '../../../common/fault.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { echoing, textOf } from '../../resp/errors.ts';
import { PackedElements } from '../../keyspace/packed.ts';
import { type Shape, writeArrayHeader } from '../listing.ts';
import { type Id, idText } from './id.ts';
import { decodeFields, idIn, NAME_BYTES_MAX, type StreamRow } from './layout.ts';

/** `[id, [field, value …]]` */
export const entryReply = (id: Id, fields: Buffer): Reply => [idText(id), decodeFields(fields)];

export const rowReply = ([key, fields]: StreamRow): Reply => entryReply(idIn(key), fields);

const FIELDS = { headBytes: 0, fixedBytes: 0, width: 1 } as const;
const NO_FIELDS = PackedElements.empty(EMPTY, FIELDS);

/** The fields and values of an entry; empty if they are damaged. */
const fieldsAt = (page: PackedElements, place: number): PackedElements =>
  PackedElements.of(page.valueAt(place), FIELDS) ?? NO_FIELDS;

/** The reply format of XRANGE. */
export const asEntries: Shape<StreamRow> = {
  replyOf: (rows) => rows.map(rowReply),
  writeHeader: writeArrayHeader,
  writeElement({ writer, protocol }, page, place) {
    writer.writeHeader('*', 2);
    writer.write(idText(idIn(page.textAt(place))), protocol);
    const fields = fieldsAt(page, place);
    writer.writeHeader('*', fields.size);
    for (let at = 0; at < fields.size; at += 1)
      writer.writePart(fields.bytes, fields.textStartAt(at), fields.textEndAt(at));
  },
  framesAt: (page, place) => 3 + fieldsAt(page, place).size,
};

/** Converts a counter for a reply: to a number if that is exact, otherwise to a signed 64-bit bigint. */
export function countReply(count: bigint): number | bigint {
  const number = Number(count);
  return Number.isSafeInteger(number) ? number : BigInt.asIntN(64, count);
}

export const noSuchKey = new Failure('ERR no such key');

export const noKeyOrGroup = (key: Buffer, group: Buffer, where = ''): Failure =>
  echoing(`NOGROUP No such key '${textOf(key)}' or consumer group '${textOf(group)}'${where}`);

export const noGroup = (key: Buffer, group: Buffer): Failure =>
  echoing(`NOGROUP No such consumer group '${textOf(group)}' for key name '${textOf(key)}'`);

const SHOWN_MAX = 128;

export const badSubcommand = ([command, arg]: readonly Buffer[]): Failure =>
  echoing(
    `ERR unknown subcommand or wrong number of arguments for '${textOf(arg).slice(0, SHOWN_MAX)}'. ` +
      `Try ${textOf(command).toUpperCase()} HELP.`,
  );

const nameTooLong = fault('LIMIT', 'the name of a group or a consumer has at most 64 KiB');

export const checkName = (name: Buffer): Failure | undefined =>
  name.length > NAME_BYTES_MAX ? nameTooLong : undefined;
