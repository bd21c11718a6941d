/**
 * A node of a stream in a dump: an id, and a listpack with some entries.
 *
 *     live count │ deleted count │ n │ n field names │ 0 │ entry …
 *     entry = flags │ ms │ sequence │ n values, or m and m field-value pairs │ the entry's item count
 *
 * Both parts of an entry's id are stored as differences from the node's id, modulo 2^64.
 */
import { EMPTY } from '../../../../common/util/empty.ts';
import { integerOf } from '../../../resp/parse/integer.ts';
import { listpack, listpackOf, type ListpackItem } from '../../../rdb/packed/listpack.ts';
import { type Id, idOf, partsOf } from '../id.ts';
import { decodeFields, idIn, type StreamRow } from '../layout.ts';
import { hasNames, namesOf } from '../node-names.ts';

const IS_DELETED = 1;
const HAS_SAME_FIELDS = 2;

/** The number of items for an entry's flags and id. */
const FIXED_ITEMS = 3;

/** A generator that is fed the items of a listpack one by one, and then undefined. */
type Taking<Result> = Generator<undefined, Result, Buffer | undefined>;

type Add = (id: Id, fields: readonly Buffer[]) => void;

/** Calls `add` for each entry that is not deleted. Returns false if the node is malformed. */
export function unpackNode(base: Id, node: Buffer, add: Add): boolean {
  const taking: Taking<boolean | undefined> = takeNode(base, add);
  taking.next();
  const isPacked = listpack(node, (item) => void taking.next(item));
  // A generator that has finished early returns undefined here, so the node counts as malformed.
  return isPacked && taking.next(undefined).value === true;
}

/** Parses an item as a count. Returns -1 if it is not an integer. */
const countIn = (item: Buffer | undefined): number => Number(integerOf(item ?? EMPTY) ?? -1);

function* takeTexts(count: number): Taking<readonly Buffer[]> {
  const texts: Buffer[] = [];
  while (texts.length < count) texts.push((yield) ?? EMPTY);
  return texts;
}

function* takeNode(base: Id, add: Add): Taking<boolean> {
  const live = countIn(yield);
  const deleted = countIn(yield);
  const width = countIn(yield);
  const names = yield* takeTexts(width);
  if (Math.min(live, deleted, width) < 0 || countIn(yield) !== 0) return false;
  let found = 0;
  for (let left = live + deleted; left > 0; left -= 1) {
    const flags = countIn(yield);
    const id = sumOf(base, yield, yield);
    const fields = yield* takeFields((flags & HAS_SAME_FIELDS) > 0 ? names : undefined);
    if (flags < 0 || id === undefined || fields === undefined) return false;
    if ((flags & IS_DELETED) > 0) continue;
    found += 1;
    add(id, fields);
  }
  return (yield) === undefined && found === live;
}

/** Reads an entry's fields and values. If `names` is given, the entry stores only the values of those fields. */
function* takeFields(names: readonly Buffer[] | undefined): Taking<readonly Buffer[] | undefined> {
  const texts = yield* takeTexts(names?.length ?? 2 * countIn(yield));
  if (countIn(yield) !== FIXED_ITEMS + texts.length + (names === undefined ? 1 : 0)) return undefined;
  return names?.flatMap((name, index) => [name, texts[index] ?? EMPTY]) ?? texts;
}

function sumOf(base: Id, msItem: Buffer = EMPTY, sequenceItem: Buffer = EMPTY): Id | undefined {
  const ms = integerOf(msItem);
  const sequence = integerOf(sequenceItem);
  if (ms === undefined || sequence === undefined) return undefined;
  const [baseMs, baseSequence] = partsOf(base);
  return idOf(BigInt.asUintN(64, baseMs + BigInt(ms)), BigInt.asUintN(64, baseSequence + BigInt(sequence)));
}

/** Encodes entries as the listpack of one node, whose base id and field names are those of the first entry. */
export function packNode(base: Id, entries: readonly StreamRow[]): Buffer {
  const names = namesOf(entries[0]?.[1] ?? EMPTY);
  const [baseMs, baseSequence] = partsOf(base);
  const items = entries.flatMap(([key, value]): readonly ListpackItem[] => {
    const fields = decodeFields(value);
    const isSame = hasNames(names, value);
    const rest = isSame ? fields.filter((_, index) => index % 2 === 1) : [fields.length / 2, ...fields];
    const [ms, sequence] = partsOf(idIn(key));
    return [
      isSame ? HAS_SAME_FIELDS : 0,
      ms - baseMs,
      sequence - baseSequence,
      ...rest,
      FIXED_ITEMS + rest.length,
    ];
  });
  return listpackOf([entries.length, 0, names.length, ...names, 0, ...items]);
}
