/** The *rows* in which a slave sends its part of a query's results to the gateway. A chunk is rows, one behind the other. */
import { FieldReader } from '../../../common/wire/fields.ts';
import { bytes, latin1, type Layout, listOf, maybe, struct } from '../../../common/wire/layout.ts';
import { isArray, MultiValue, NULL, type Value } from '../expressions/value.ts';

export interface Row {
  /** The document's key; for FT.TAGVALS, a tag. */
  readonly key: string;
  readonly score?: number | undefined;
  /** Set for the match of a KNN query. */
  readonly distance?: number | undefined;
  /** The sort key of FT.SEARCH, or the values that a pipeline reads from the document. */
  readonly values?: readonly (Value | undefined)[] | undefined;
  /** The values with which a result enters a pipeline: its distances and its score. */
  readonly columns?: readonly (Value | undefined)[] | undefined;
  readonly terms?: readonly string[] | undefined;
  /** The finished result, encoded for the client. */
  readonly reply?: Buffer | undefined;
}

/** Unlike `f64`, this takes NaN and the infinities. */
export const anyNumber: Layout<number> = {
  sizeOf: () => 8,
  write: (writer, value) => writer.f64(value),
  read: (reader) => reader.anyF64(),
};

const KINDS = { missing: 0, null: 1, number: 2, string: 3, multi: 4, array: 5 };

const value: Layout<Value | undefined> = {
  sizeOf(one) {
    if (one === undefined || one === NULL) return 1;
    if (typeof one === 'number') return 1 + anyNumber.sizeOf(one);
    if (typeof one === 'string') return 1 + latin1.sizeOf(one);
    return 1 + (isArray(one) ? values.sizeOf(one) : value.sizeOf(one.first) + latin1.sizeOf(one.text));
  },
  write(writer, one) {
    writer.u8(kindOf(one));
    if (typeof one === 'number') anyNumber.write(writer, one);
    else if (typeof one === 'string') latin1.write(writer, one);
    else if (isArray(one)) values.write(writer, one);
    else if (one instanceof MultiValue) {
      value.write(writer, one.first);
      latin1.write(writer, one.text);
    }
  },
  read(reader) {
    const kind = reader.u8();
    if (kind === KINDS.number) return anyNumber.read(reader);
    if (kind === KINDS.string) return latin1.read(reader);
    if (kind === KINDS.multi) return new MultiValue(value.read(reader) ?? NULL, latin1.read(reader));
    if (kind === KINDS.array) return values.read(reader).map((element) => element ?? NULL);
    return kind === KINDS.null ? NULL : undefined;
  },
};

function kindOf(one: Value | undefined): number {
  if (one === undefined) return KINDS.missing;
  if (one === NULL) return KINDS.null;
  if (typeof one === 'number') return KINDS.number;
  if (typeof one === 'string') return KINDS.string;
  return isArray(one) ? KINDS.array : KINDS.multi;
}

const values = listOf(value);

export const ROW = struct<Row>({
  key: latin1,
  score: maybe(anyNumber),
  distance: maybe(anyNumber),
  values: maybe(values),
  columns: maybe(values),
  terms: maybe(listOf(latin1)),
  reply: maybe(bytes),
});

export function* rowsIn(chunks: Iterable<Buffer>): Generator<Row, void> {
  for (const chunk of chunks)
    for (const reader = new FieldReader(chunk); reader.left > 0;) yield ROW.read(reader);
}
