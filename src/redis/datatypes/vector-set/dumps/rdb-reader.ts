/**
 * Reads a vector set from an RDB dump, where it is a module's value:
 *
 *     dimensions │ members │ M << 8 + quantization │ flags │ [input dimensions │ projection matrix] │ member …
 *
 *     member:   name │ [attributes] │ components │ count of the numbers that follow │ number …
 *     numbers:  id │ version << 24 + highest layer │ layer … │ range << 32 + norm, both as the bits of an f32
 *     layer:    links │ room for links │ id … │ [the farthest link, from version 1 on]
 *
 * The flags say whether there is a projection, and whether the members have attributes. The graph is skipped.
 */
import { draw } from '../../../../common/memory/drawing.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { joined } from '../../../../common/util/slices.ts';
import type { DumpInput, Reading } from '../../../rdb/dump-input.ts';
import { nonsense, readLength } from '../../../rdb/strings.ts';
import type { Read } from '../../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../../rdb/values/items.ts';
import {
  moduleIdOf,
  PART_KIND,
  readCountPart,
  readIntegerPart,
  readStringPart,
  readStringPartInPieces,
  skipParts,
} from '../../../rdb/values/module.ts';
import {
  componentBytesOf,
  COMPONENTS_AT,
  COUNT_KEY,
  encodeCount,
  encodeHeader,
  hasLargeProjection,
  type Header,
  HEADER_KEY,
  isValid,
  LINKS,
  memberKeyOf,
  QUANTIZATIONS,
  RANGE_AT,
  TYPE_NAME,
} from '../layout.ts';
import { matrixBytesOf, matrixPieceOf } from '../projection.ts';

export const VECTOR_SET_ID = moduleIdOf(TYPE_NAME, 0);

export const FLAG = { projection: 1, attributes: 2 } as const;

/** The numbers of a member that has one layer and no links. */
const NUMBERS_MIN = 5;

interface Outline {
  readonly header: Header;
  readonly members: number;
  readonly hasAttributes: boolean;
}

function* readVectorSet(bytes: DumpInput, items: ItemCollector): Reading<void> {
  const outline = yield* readOutline(bytes);
  if (!(yield* readProjection(bytes, outline.header))) items.giveUp('vector set with an unusual projection');
  items.add(HEADER_KEY);
  items.add(encodeHeader(outline.header));
  let withAttributes = 0;
  for (let left = outline.members; left > 0 && !items.isOver; left -= 1)
    withAttributes += Number(yield* readMember(bytes, outline, items));
  items.add(COUNT_KEY);
  items.add(encodeCount(withAttributes));
  if (items.isOver) yield* skipParts(bytes);
  else if ((yield* readLength(bytes)) !== PART_KIND.end) throw nonsense(bytes);
}

function* readOutline(bytes: DumpInput): Reading<Outline> {
  const dimensions = yield* readCountPart(bytes);
  const members = yield* readCountPart(bytes);
  const settings = yield* readCountPart(bytes);
  const flags = yield* readCountPart(bytes);
  const isProjected = (flags & FLAG.projection) > 0;
  const inputDimensions = isProjected ? yield* readCountPart(bytes) : 0;
  const quantization = QUANTIZATIONS[settings & 0xff];
  if (quantization === undefined || (isProjected && inputDimensions === 0)) throw nonsense(bytes);
  // The first versions of the module did not save M.
  const header = {
    quantization,
    links: (settings >> 8) & 0xffff || LINKS.usual,
    dimensions,
    inputDimensions,
  };
  if (!isValid(header)) throw nonsense(bytes);
  return { header, members, hasAttributes: (flags & FLAG.attributes) > 0 };
}

/** Returns whether the matrix, if there is one, is the one that Piazza would use for the set's further vectors. */
function* readProjection(bytes: DumpInput, header: Header): Reading<boolean> {
  if (header.inputDimensions === 0) return true;
  if (hasLargeProjection(header)) return false;
  let isUsual = true;
  yield* readStringPartInPieces(bytes, matrixBytesOf(header), (piece, offset) => {
    isUsual &&= piece.equals(matrixPieceOf(header, offset, piece.length));
  });
  return isUsual;
}

/** Returns whether the member has attributes. */
function* readMember(
  bytes: DumpInput,
  { header, hasAttributes }: Outline,
  items: ItemCollector,
): Reading<boolean> {
  const name = yield* readStringPart(bytes, items.room);
  const attributes = hasAttributes ? yield* readStringPart(bytes, items.room) : EMPTY;
  const components = yield* readStringPart(bytes, componentBytesOf(header));
  if (typeof components === 'number' || components.length !== componentBytesOf(header)) throw nonsense(bytes);
  const scales = yield* readScales(bytes, header);
  if (typeof name === 'number' || typeof attributes === 'number') {
    items.giveUp();
    return false;
  }
  draw(name.length + components.length + attributes.length);
  items.add(memberKeyOf(name));
  items.add(joined([scales, components, attributes]));
  return attributes.length > 0;
}

/** Reads a member's numbers, and returns its norm and its range. Redis leaves the range unset unless it is used. */
function* readScales(bytes: DumpInput, { quantization }: Header): Reading<Buffer> {
  const count = yield* readCountPart(bytes);
  if (count < NUMBERS_MIN) throw nonsense(bytes);
  for (let left = count; left > 1; left -= 1) {
    if ((yield* bytes.byte()) !== PART_KIND.unsigned) throw nonsense(bytes);
    yield* readLength(bytes);
  }
  const scales = Buffer.alloc(COMPONENTS_AT);
  scales.writeBigInt64LE(yield* readIntegerPart(bytes));
  return quantization === 'int8' ? scales : scales.fill(0, RANGE_AT);
}

export const vectorSetReaders: ReadonlyMap<bigint, Read> = new Map([[VECTOR_SET_ID, readVectorSet]]);
