/** Parses gateways' reads of whole partitions: `PIAZZA SCANPART`, `KEYSPART`, `CURSORPART` and `DATABASES`. */
import { textOf, wrongArity } from '../../../redis/resp/errors.ts';
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { integerOf } from '../../../redis/resp/parse/integer.ts';
import { slotOfCursor } from '../../../redis/keyspace/cursor-table.ts';
import { partitionIn, slotIn } from '../../../redis/resp/parse/partition-args.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { key, type Partition } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { partitionOf } from '../../../common/slot.ts';
import type { PartitionRead } from '../../../redis/frontend/session/local-slave.ts';
import type { State } from '../../state.ts';
import { cursorPageOf, pageAtCursor } from './cursors.ts';
import { type ClientCommand, type Look, partitionCommand } from '../../request.ts';
import { badPlace, databasesIn, type KeysPage, keysPageOf, type Page, pageOf } from './scan.ts';

/** Parses a subcommand into the command that reads its partition. */
export function lookOf(state: State, asked: PartitionRead): ClientCommand | Failure {
  const { args } = asked;
  const partitions = state.view?.settings.partitions;
  const partition = partitionIn(args[0], partitions);
  if (partition instanceof Failure) return partition;
  const look = questions[asked.name](state, partition, asked);
  if (look instanceof Failure) return look;
  return partitionCommand(state, partition, { kind: 'look', look }, args);
}

type Question = (state: State, partition: Partition, asked: PartitionRead) => Look | Failure;

/** `PIAZZA DATABASES partition` */
const databases: Question = (state, partition) => () => databasesIn(state, partition);

const scanPart: Question = (state, partition, asked) => {
  const page = pageIn(partition, asked);
  return page instanceof Failure ? page : (at) => pageOf(state, page, at);
};

const keysPart: Question = (state, partition, asked) => {
  const page = keysPageIn(state, partition, asked);
  return page instanceof Failure ? page : (at) => keysPageOf(state, page, at);
};

const cursorPart: Question = (state, partition, asked) => {
  const page = cursorPageIn(state, partition, asked);
  return page instanceof Failure ? page : (at) => cursorPageOf(state, page, at);
};

/** `PIAZZA CURSORPART partition cursor count pattern [TYPE type]` */
export function cursorPageIn(
  state: State,
  partition: Partition,
  { args, database }: Omit<PartitionRead, 'name'>,
): KeysPage | Failure {
  if (args.length !== 4 && args.length !== 6) return wrongArity('piazza|cursorpart');
  const [, cursorText = EMPTY, countText, match = EMPTY, ...more] = args;
  const count = countOf(countText);
  if (count === undefined) return badCount;
  const cursor = integerOf(cursorText);
  if (typeof cursor !== 'number' || cursor < 0) return badPlace;
  if (partitionOf(slotOfCursor(cursor), state.view?.settings.partitions ?? 1) !== partition) return badPlace;
  const { type } = optionsIn(more);
  return pageAtCursor(state, { partition, database, cursor, count, match: match.toString('latin1'), type });
}

/** `PIAZZA SCANPART partition after count` */
export function pageIn(
  partition: Partition,
  { args, database }: Omit<PartitionRead, 'name'>,
): Page | Failure {
  if (args.length !== 3) return wrongArity('piazza|scanpart');
  const count = countOf(args[2]);
  if (count === undefined) return badCount;
  return { partition, database, after: textOf(args[1]), count };
}

/** `PIAZZA KEYSPART partition slot count pattern [TYPE type | EXPIRED YES] [key after which to begin]` */
export function keysPageIn(
  state: State,
  partition: Partition,
  { args, database }: Omit<PartitionRead, 'name'>,
): KeysPage | Failure {
  if (args.length < 4 || args.length > 7) return wrongArity('piazza|keyspart');
  const [, slotArg, countText, match = EMPTY, ...more] = args;
  const { type, hasExpired, after } = optionsIn(more);
  const count = countOf(countText);
  if (count === undefined) return badCount;
  const slot = slotIn(slotArg, partition, state.view?.settings.partitions);
  if (slot === undefined || (after !== undefined && after.length > KEY_BYTES_MAX)) return badPlace;
  const place = { slot, after: after && key(after) };
  return { partition, database, place, count, match: match.toString('latin1'), type, hasExpired };
}

function optionsIn(
  args: readonly Buffer[],
): Pick<KeysPage, 'type' | 'hasExpired'> & { after: Buffer | undefined } {
  const [first = EMPTY, value, after] = args;
  if (value === undefined) return { type: undefined, hasExpired: false, after: args[0] };
  const hasExpired = isKeyword(first, 'expired');
  return { type: hasExpired ? undefined : textOf(value), hasExpired, after };
}

const questions = { databases, scanpart: scanPart, keyspart: keysPart, cursorpart: cursorPart };

const badCount = new Failure('ERR count must be a whole number above 0');

function countOf(bytes: Buffer | undefined): number | undefined {
  const text = textOf(bytes);
  const count = /^\d{1,9}$/.test(text) ? Number(text) : 0;
  return count > 0 ? count : undefined;
}
