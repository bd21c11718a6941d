/** The replies and errors that several commands on streams share. */
import { fault } from '../../../common/fault.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { echoing, textOf } from '../../commands/errors.ts';
import { type Id, idText } from './id.ts';
import { decodeFields, idIn, NAME_BYTES_MAX, type StreamRow } from './layout.ts';

/** `[id, [field, value …]]` */
export const entryReply = (id: Id, fields: Buffer): Reply => [idText(id), decodeFields(fields)];

export const rowReply = ([key, fields]: StreamRow): Reply => entryReply(idIn(key), fields);

/** A reply is a bigint only if it must be. */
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

export const badSubcommand = ([command, word]: readonly Buffer[]): Failure =>
  echoing(
    `ERR unknown subcommand or wrong number of arguments for '${textOf(word).slice(0, SHOWN_MAX)}'. ` +
      `Try ${textOf(command).toUpperCase()} HELP.`,
  );

const nameTooLong = fault('LIMIT', 'the name of a group or a consumer has at most 64 KiB');

export const checkName = (name: Buffer): Failure | undefined =>
  name.length > NAME_BYTES_MAX ? nameTooLong : undefined;
