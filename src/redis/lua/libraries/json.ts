/** The library `cjson`. Settings that a script changes last only for that run. */
import { textAt, wholeAt, wrong } from './arguments.ts';
import { JsonReader } from './json-reader.ts';
import { JsonWriter } from './json-writer.ts';
import { isTrue } from '../operators.ts';
import { type Fields, tableOf } from '../allocation.ts';
import type { JsonSettings } from '../json-settings.ts';
import { type LuaFunction, Null, type Run, type Value } from '../values.ts';
import { literal } from '../lua-string.ts';

const NULL = new Null();

const presets: JsonSettings = {
  isSparseAllowed: false,
  sparseRatio: 2,
  sparseSafe: 10,
  encodeDepth: 1000,
  decodeDepth: 1000,
  digits: 14,
  isInvalidEncoded: false,
  isInvalidDecoded: true,
  isBufferKept: true,
  marksArrays: false,
};

const settingsOf = (run: Run): JsonSettings => (run.json ??= { ...presets });

function only(run: Run, args: readonly Value[]): Value {
  if (args.length !== 1) wrong(run, 1, 'expected 1 argument');
  return args[0];
}

const encode: LuaFunction = (run, ...args) => new JsonWriter(run, settingsOf(run)).text(only(run, args));

const decode: LuaFunction = (run, ...args) => {
  only(run, args);
  return new JsonReader(run, settingsOf(run), NULL).read(textAt(run, args, 1));
};

type NumberSetting = 'encodeDepth' | 'decodeDepth' | 'digits' | 'sparseRatio' | 'sparseSafe';

function setNumber(run: Run, args: readonly Value[], place: number, name: NumberSetting): number {
  const settings = settingsOf(run);
  if (args[place - 1] !== undefined) {
    const [least, most] = name === 'digits' ? [1, 14] : [name.endsWith('Depth') ? 1 : 0, 2 ** 31 - 1];
    const value = wholeAt(run, args, place);
    if (value < least || value > most) wrong(run, place, `expected integer between ${least} and ${most}`);
    settings[name] = value;
  }
  return settings[name];
}

const numeric =
  (name: NumberSetting): LuaFunction =>
  (run, ...args) =>
    setNumber(run, args, 1, name);

const sparse: LuaFunction = (run, ...args) => {
  const settings = settingsOf(run);
  if (args[0] !== undefined) settings.isSparseAllowed = isTrue(args[0]);
  const ratio = setNumber(run, args, 2, 'sparseRatio');
  return [settings.isSparseAllowed, ratio, setNumber(run, args, 3, 'sparseSafe')];
};

const invalid =
  (name: 'isInvalidEncoded' | 'isInvalidDecoded'): LuaFunction =>
  (run, value) => {
    const settings = settingsOf(run);
    if (name === 'isInvalidEncoded' && value === 'null') settings[name] = 'null';
    else if (value !== undefined) settings[name] = isTrue(value);
    const setting = settings[name];
    return setting === 'null' ? literal(setting) : setting;
  };

const fields: Fields = {
  _NAME: 'cjson',
  _VERSION: '2.1.0',
  decode,
  decode_array_with_array_mt: (run, value) => {
    const settings = settingsOf(run);
    if (value !== undefined) settings.marksArrays = isTrue(value) && value !== 'off';
    return settings.marksArrays;
  },
  decode_invalid_numbers: invalid('isInvalidDecoded'),
  decode_max_depth: numeric('decodeDepth'),
  encode,
  encode_invalid_numbers: invalid('isInvalidEncoded'),
  encode_keep_buffer: (run, value) => {
    const settings = settingsOf(run);
    if (value !== undefined) settings.isBufferKept = isTrue(value);
    return settings.isBufferKept;
  },
  encode_max_depth: numeric('encodeDepth'),
  encode_number_precision: numeric('digits'),
  encode_sparse_array: sparse,
  null: NULL,
};

export const json = tableOf(fields);
