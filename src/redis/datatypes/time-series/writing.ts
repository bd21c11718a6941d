/** TS.CREATE, TS.ALTER, TS.ADD, TS.MADD, TS.INCRBY, TS.DECRBY and TS.DEL. */
import { key } from '../../../common/ids.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { argument } from '../../keyspace/data.ts';
import { wallTimeOf } from '../../keyspace/time.ts';
import type { Write, WriteSet } from '../../keyspace/write-set.ts';
import { wrongArity } from '../../resp/errors.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { openIfOfType } from '../module-commands.ts';
import { insert } from './insertion.ts';
import type { Sample } from './layout.ts';
import { existingAt, failure, seriesAt } from './opening.ts';
import {
  bigIntegerOf,
  type Definition,
  definitionIn,
  Options,
  policyIn,
  SETTINGS_PRESET,
} from './options.ts';
import { intervalIn } from './ranges/query.ts';
import { compactDeleted } from './rules/compaction.ts';
import type { Named } from './rules/links.ts';
import { bucketOf } from './rules/rule.ts';
import { Series } from './series.ts';

const notASeries = failure('the key is not a TSDB key');
const badValue = failure('invalid value');
const badTimestamp = failure('invalid timestamp');
const negativeTimestamp = failure('invalid timestamp, must be a nonnegative integer');
const notLast = new Failure('TSDB: timestamp must be equal to or higher than the maximum existing timestamp');
const beyondRetention = failure(
  'When a series has compactions, deleting samples or compaction buckets beyond the series retention period is not possible',
);

function define({ series }: Named<WriteSet>, { settings, labels = EMPTY }: Definition): void {
  series.setHead({ ...SETTINGS_PRESET, ...settings }, labels);
}

/** `TS.CREATE key [RETENTION ms] [ENCODING e] [CHUNK_SIZE n] [DUPLICATE_POLICY p] [IGNORE time value] [LABELS …]` */
export const create: Write = (args, writeSet) => {
  const definition = definitionIn(new Options(args, 2));
  if (writeSet.entry(key(argument(args, 1))) !== undefined) return failure('key already exists');
  define(seriesAt(args, writeSet), definition);
  return OK;
};

/** `TS.ALTER key …` takes the options of TS.CREATE. As in Redis, the encoding stays. */
export const alter: Write = (args, writeSet) => {
  const { settings, labels } = definitionIn(new Options(args, 2));
  const { series } = existingAt(args, writeSet);
  const { isCompressed } = series.settings;
  series.setHead({ ...series.settings, ...settings, isCompressed }, labels ?? series.labels);
  return OK;
};

/** `TS.ADD key timestamp value [ON_DUPLICATE policy]`, with the options of TS.CREATE for a new key. */
export const add: Write = (args, data) => {
  const sample = sampleAt(args, 2, data);
  if (sample instanceof Failure) return sample;
  const name = key(argument(args, 1));
  const series = openIfOfType(data, name, Series);
  if (series === undefined) return notASeries;
  const options = new Options(args, 4);
  const policy = series.exists ? policyIn(options, 'on_duplicate') : undefined;
  if (!series.exists) define({ name, series, data }, definitionIn(options));
  return insert({ name, series, data }, { sample, policy, event: 'ts.add' });
};

/** `TS.MADD key timestamp value …` creates no series, and has a reply or an error for each sample. */
export const madd: Write = (args, data) => {
  if ((args.length - 1) % 3 > 0) return wrongArity('ts.madd');
  return Array.from({ length: (args.length - 1) / 3 }, (_, index): Reply => {
    noteWork();
    const sample = sampleAt(args, 3 * index + 2, data);
    if (sample instanceof Failure) return sample;
    const name = key(argument(args, 3 * index + 1));
    const series = openIfOfType(data, name, Series);
    return series?.exists === true ? insert({ name, series, data }, { sample, event: 'ts.add' }) : notASeries;
  });
};

/** RedisTimeSeries takes the numbers of JSON, and NaN. */
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[-+]?\d+)?$/i;
const NOT_A_NUMBER = /^[-+]?nan$/i;

/** No number needs more, and a longer text would only keep the regular expression busy. */
const NUMBER_BYTES_MAX = 1_100;

/** The sample whose timestamp is argument `index`. */
function sampleAt(args: readonly Buffer[], index: number, writeSet: WriteSet): Sample | Failure {
  const arg = argument(args, index + 1);
  const text = arg.length > NUMBER_BYTES_MAX ? '' : arg.toString('latin1');
  const value = NUMBER.test(text) ? Number(text) : NaN;
  if (!Number.isFinite(value) && !NOT_A_NUMBER.test(text)) return badValue;
  const timestamp = timestampIn(argument(args, index), writeSet);
  return timestamp instanceof Failure ? timestamp : { timestamp, value };
}

const NOW = Buffer.from('*');

function timestampIn(arg: Buffer, writeSet: WriteSet): bigint | Failure {
  const timestamp = isKeyword(arg, '*') ? BigInt(Math.floor(wallTimeOf(writeSet))) : bigIntegerOf(arg);
  if (timestamp === undefined) return badTimestamp;
  return timestamp < 0n ? negativeTimestamp : timestamp;
}

/** `TS.INCRBY key addend [TIMESTAMP timestamp]`, with the options of TS.CREATE for a new key. */
const counting =
  (sign: 1 | -1, event: string): Write =>
  (args, writeSet) => {
    const target = seriesAt(args, writeSet);
    const { series } = target;
    const addend = doubleOf(argument(args, 2));
    if (addend === undefined) return failure('invalid increase/decrease value');
    const options = new Options(args, 3);
    const timestamp = timestampIn((options.after('timestamp', 1) ?? [NOW])[0] ?? EMPTY, writeSet);
    if (timestamp instanceof Failure) return timestamp;
    if (!series.exists) define(target, definitionIn(options));
    const { last = { timestamp, value: 0 } } = series;
    if (timestamp < last.timestamp) return notLast;
    if (Number.isNaN(last.value)) return failure('cannot increment/decrement NaN value');
    return insert(target, {
      sample: { timestamp, value: last.value + sign * addend },
      policy: 'last',
      event,
    });
  };

export const incrBy = counting(1, 'ts.incrby');
export const decrBy = counting(-1, 'ts.decrby');

/** `TS.DEL key from to` */
export const del: Write = (args, writeSet) => {
  const interval = intervalIn(args, 2);
  const target = existingAt(args, writeSet);
  const { name, series } = target;
  const { rules, last, oldest } = series;
  if (rules.some((rule) => bucketOf(interval.from, rule).start < oldest)) return beyondRetention;
  const count = series.delete(interval);
  if (count === 0 || last === undefined) return 0;
  compactDeleted(target, rules, interval, last.timestamp);
  writeSet.tell(name, ['ts.del']);
  return count;
};
