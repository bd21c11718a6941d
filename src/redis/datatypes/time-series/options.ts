/**
 * The options of commands on time series, and those with which a series is created or altered.
 *
 * As in RedisTimeSeries, an option is searched for by its name, and unknown arguments are passed over. Clients rely on
 * that: some send IGNORE or ON_DUPLICATE after LABELS, which takes all further arguments.
 */
import { fault } from '../../../common/fault.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { textBytes } from '../../keyspace/record.ts';
import { wrongArity } from '../../resp/errors.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import {
  CHUNK_BYTES_MAX,
  encodePairs,
  type Label,
  LABELS_BYTES_MAX,
  POLICIES,
  type Policy,
  type Settings,
} from './layout.ts';
import { refusal } from './opening.ts';

/** The arguments of a command from `from` on. */
export class Options {
  readonly args: readonly Buffer[];
  readonly #from: number;

  constructor(args: readonly Buffer[], from: number) {
    this.args = args;
    this.#from = from;
  }

  /** The index of the first argument from `from` on that is this lower-case option, or -1. */
  indexOf(option: string, from = this.#from): number {
    for (let index = from; index < this.args.length; index += 1) {
      noteWork();
      if (isKeyword(this.args[index] ?? EMPTY, option)) return index;
    }
    return -1;
  }

  has(option: string): boolean {
    return this.indexOf(option) >= 0;
  }

  /** Up to `count` arguments after the option. Undefined if the option is not given. */
  after(option: string, count: number): readonly Buffer[] | undefined {
    const index = this.indexOf(option);
    return index === -1 ? undefined : this.args.slice(index + 1, index + 1 + count);
  }

  /** The error for an option without its value. */
  get tooFew(): CommandError {
    return new CommandError(wrongArity(this.args[0]?.toString().toLowerCase() ?? ''));
  }
}

export function bigIntegerOf(arg: Buffer = EMPTY): bigint | undefined {
  const integer = integerOf(arg);
  return integer === undefined ? undefined : BigInt(integer);
}

export function timestampOf(arg: Buffer | undefined): bigint | undefined {
  const timestamp = bigIntegerOf(arg);
  return timestamp !== undefined && timestamp >= 0n ? timestamp : undefined;
}

/** The defaults of Redis' `ts-retention-policy`, `ts-chunk-size-bytes`, `ts-encoding` and the other `ts-…` settings. */
export const SETTINGS_PRESET: Settings = {
  retention: 0n,
  chunkBytes: 4_096,
  isCompressed: true,
  policy: 'block',
  ignoredTime: 0n,
  ignoredValue: 0,
};

const CHUNK_BYTES_MIN = 48;

const LABELS_TOO_LONG = new CommandError(fault('LIMIT', 'the labels of a time series have at most 64 KiB'));

/** What a command sets. Whatever it does not name is omitted. */
export interface Definition {
  readonly settings: Partial<Settings>;
  readonly labels: Buffer | undefined;
}

/** @throws CommandError if an option is invalid. */
export function definitionIn(options: Options): Definition {
  const labels = labelsOf(options.after('labels', Infinity));
  const retention = retentionIn(options);
  const chunking = { ...chunkSizeIn(options), ...encodingIn(options) };
  const policy = policyIn(options, 'duplicate_policy');
  return {
    labels,
    settings: { ...retention, ...chunking, ...(policy && { policy }), ...ignoredIn(options) },
  };
}

function labelsOf(texts: readonly Buffer[] | undefined): Buffer | undefined {
  if (texts === undefined) return undefined;
  const labels: Label[] = [];
  for (let at = 0, bytes = 0; at + 1 < texts.length; at += 2) {
    const [name = EMPTY, value = EMPTY] = texts.slice(at, at + 2);
    bytes += textBytes(name) + textBytes(value);
    if (bytes > LABELS_BYTES_MAX) throw LABELS_TOO_LONG;
    // A filter could not name a value with one of these signs.
    if (name.length === 0 || !/^[^(),]+$/.test(value.toString('latin1')))
      throw refusal("Couldn't parse LABELS");
    labels.push([name, value]);
  }
  return encodePairs(labels);
}

function retentionIn(options: Options): Partial<Settings> {
  const given = options.after('retention', 1);
  if (given === undefined) return {};
  const retention = bigIntegerOf(given[0]);
  if (retention === undefined) throw refusal("Couldn't parse RETENTION");
  if (retention < 0n) throw new CommandError(new Failure("TSDB: Couldn't parse RETENTION"));
  return { retention };
}

function chunkSizeIn(options: Options): Partial<Settings> {
  const given = options.after('chunk_size', 1);
  if (given === undefined) return {};
  const chunkBytes = Number(bigIntegerOf(given[0]));
  if (Number.isNaN(chunkBytes)) throw refusal("Couldn't parse CHUNK_SIZE");
  if (chunkBytes >= CHUNK_BYTES_MIN && chunkBytes <= CHUNK_BYTES_MAX && chunkBytes % 8 === 0)
    return { chunkBytes };
  throw refusal(
    `CHUNK_SIZE value must be a multiple of 8 in the range [${CHUNK_BYTES_MIN} .. ${CHUNK_BYTES_MAX}]`,
  );
}

function encodingIn(options: Options): Partial<Settings> {
  const given = options.after('encoding', 1);
  if (given === undefined) return options.has('uncompressed') ? { isCompressed: false } : {};
  const [encoding] = given;
  if (encoding === undefined) throw options.tooFew;
  const isCompressed = isKeyword(encoding, 'compressed');
  if (!isCompressed && !isKeyword(encoding, 'uncompressed')) throw refusal('unknown ENCODING parameter');
  return { isCompressed };
}

export function policyIn(options: Options, option: 'duplicate_policy' | 'on_duplicate'): Policy | undefined {
  const given = options.after(option, 1);
  if (given === undefined) return undefined;
  const [name] = given;
  if (name === undefined) throw refusal("Couldn't parse DUPLICATE_POLICY");
  const policy = POLICIES.find((one) => isKeyword(name, one));
  if (policy === undefined || policy === 'none') throw refusal('Unknown DUPLICATE_POLICY');
  return policy;
}

function ignoredIn(options: Options): Partial<Settings> {
  const given = options.after('ignore', 2);
  if (given === undefined) return {};
  const ignoredTime = bigIntegerOf(given[0]);
  const ignoredValue = doubleOf(given[1] ?? EMPTY);
  if (ignoredTime === undefined || ignoredValue === undefined) throw refusal("Couldn't parse IGNORE");
  if (ignoredTime < 0n || ignoredValue < 0) throw refusal('IGNORE arguments cannot be negative');
  return { ignoredTime, ignoredValue };
}
