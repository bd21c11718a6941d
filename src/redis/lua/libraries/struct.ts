/** The `struct` library, which packs numbers and strings into binary strings with C layouts, and unpacks them. */
import { numberAt, RESULTS_MAX, textAt, wholeOf, wholeOr, wrong } from './arguments.ts';
import { tableOf } from '../allocation.ts';
import { fail, type LuaFunction, type Run, type Value } from '../values.ts';
import { ByteWriter } from './byte-writer.ts';
import { substringOf } from '../lua-string.ts';

interface Item {
  readonly letter: string;
  /** The size in bytes. 0 for `s` and `c0`, whose size comes from the value, or from the number before it. */
  readonly size: number;
  readonly isLittle: boolean;
  /** The item's alignment in bytes. */
  readonly align: number;
}

const SIZES: Readonly<Record<string, number>> = {
  b: 1,
  B: 1,
  h: 2,
  H: 2,
  l: 8,
  L: 8,
  T: 8,
  f: 4,
  d: 8,
  s: 0,
  x: 1,
};
const INTEGER_MAX = 32;
const ALIGN = 8;

/** Whether `struct.size` ignores this format character, as it does unknown letters and digits. */
const isOverlooked = (letter: string): boolean =>
  /[0-9a-zA-Z]/.test(letter) && !'icI'.includes(letter) && SIZES[letter] === undefined;

/** Parses a format string into items. As in C, the string ends at a zero byte. */
function* itemsOf(run: Run, form: string, isSize = false): Generator<Item> {
  let isLittle = true;
  let align = 1;
  for (const [piece] of form.replace(/\0[^]*/, '').matchAll(/[icI!]\d*|[^]/g)) {
    run.meter.spend(4);
    const letter = piece.charAt(0);
    const digits = piece.slice(1);
    if (letter === '<' || letter === '>') isLittle = letter === '<';
    else if (letter === '!') align = alignment(run, digits === '' ? ALIGN : Number(digits));
    else if (letter !== ' ' && !(isSize && isOverlooked(letter))) {
      const size = sizeOf(run, letter, digits);
      yield { letter, size, isLittle, align: letter === 'c' ? 0 : Math.min(size, align) };
    }
  }
}

function alignment(run: Run, align: number): number {
  return Number.isInteger(Math.log2(align)) ? align : fail(run, `alignment ${align} is not a power of 2`);
}

function sizeOf(run: Run, letter: string, digits: string): number {
  if (letter === 'c') return digits === '' ? 1 : Number(digits);
  if (letter !== 'i' && letter !== 'I') {
    return SIZES[letter] ?? wrong(run, 1, `invalid format option '${letter}'`);
  }
  const size = digits === '' ? 4 : Number(digits);
  if (size > INTEGER_MAX) fail(run, `integral size ${size} is larger than limit of ${INTEGER_MAX}`);
  return size;
}

/** The padding before an item, computed as in Redis. For a size such as 3, that does not really align the item. */
const gap = (at: number, { align }: Item): number =>
  align === 0 ? 0 : (align - (at & (align - 1))) & (align - 1);

const ordered = (bytes: Buffer, { isLittle }: Item): Buffer => (isLittle ? bytes : bytes.reverse());

const pack: LuaFunction = (run, ...given) => {
  // Redis pushes a nil after the arguments, so the error for a missing argument says "nil".
  const args = [...given, undefined];
  const output = new ByteWriter(run);
  let at = 0;
  let place = 1;
  for (const item of itemsOf(run, textAt(run, given, 1))) {
    const blank = '\0'.repeat(gap(at, item));
    if (item.letter !== 'x') place += 1;
    const bytes = item.letter === 'x' ? '\0' : packed(run, item, args, place);
    output.add(blank);
    output.add(bytes);
    at += blank.length + bytes.length;
  }
  return output.end();
};

function packed(run: Run, item: Item, args: readonly Value[], place: number): string {
  const { letter, size } = item;
  if (letter === 'c' || letter === 's') {
    const text = textAt(run, args, place);
    if (text.length < size) wrong(run, place + 1, 'string too short');
    return letter === 's' ? `${text}\0` : text.slice(0, size || undefined);
  }
  const value = numberAt(run, args, place);
  const bytes = Buffer.alloc(Math.max(size, ALIGN));
  if (letter === 'f') bytes.writeFloatLE(value);
  else if (letter === 'd') bytes.writeDoubleLE(value);
  else bytes.writeBigUInt64LE(BigInt.asUintN(64, BigInt(wholeOf(value))));
  return ordered(bytes.subarray(0, size), item).toString('latin1');
}

const unpack: LuaFunction = (run, ...args) => {
  const form = textAt(run, args, 1);
  const text = textAt(run, args, 2);
  let at = wholeOr(run, args, 3, 1) - 1;
  if (at === -1) wrong(run, 3, 'offset must be 1 or greater');
  if (at < 0 || (at > text.length && form !== '')) wrong(run, 2, 'data string too short');
  const values: Value[] = [];
  for (const item of itemsOf(run, form)) {
    at += gap(at, item);
    const size = sizeIn(run, item, text, { at, values });
    if (at + size > text.length) wrong(run, 2, 'data string too short');
    if (values.length >= RESULTS_MAX) fail(run, 'stack overflow (too many results)');
    if (item.letter === 'c') values.push(substringOf(run, text, at, at + size));
    else if (item.letter === 's') values.push(substringOf(run, text, at, at + size - 1));
    else if (item.letter !== 'x') values.push(unpackedNumber(item, text.slice(at, at + size)));
    at += size;
  }
  return [...values, at + 1];
};

/**
 * The size of an item that is being unpacked. `c0` takes the previous value as its length, and replaces it in the
 * results.
 */
function sizeIn(run: Run, { letter, size }: Item, text: string, so: { at: number; values: Value[] }): number {
  if (letter === 's') {
    const end = text.indexOf('\0', so.at);
    run.meter.read((end === -1 ? text.length : end) - so.at);
    if (so.at > text.length) wrong(run, 2, 'data string too short');
    return end === -1 ? fail(run, 'unfinished string in data') : end - so.at + 1;
  }
  if (letter !== 'c' || size > 0) return size;
  const length = so.values.pop();
  if (typeof length !== 'number') return fail(run, "format 'c0' needs a previous size");
  return length < 0 ? wrong(run, 2, 'data string too short') : Math.trunc(length);
}

function unpackedNumber(item: Item, text: string): number {
  const { letter, size } = item;
  const bytes = ordered(Buffer.from(text, 'latin1'), item);
  if (letter === 'f') return bytes.readFloatLE();
  if (letter === 'd') return bytes.readDoubleLE();
  const whole = bytes.subarray(0, ALIGN).reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  return Number(letter === letter.toLowerCase() ? BigInt.asIntN(Math.min(size, ALIGN) * 8, whole) : whole);
}

const size: LuaFunction = (run, ...args) => {
  let at = 0;
  for (const item of itemsOf(run, textAt(run, args, 1), true)) {
    if (item.size === 0) {
      const name = item.letter === 's' ? 's' : 'c0';
      wrong(run, 1, `option '${name}' has no fixed size`);
    }
    at += gap(at, item) + item.size;
  }
  return at;
};

export const struct = tableOf({ pack, size, unpack });
