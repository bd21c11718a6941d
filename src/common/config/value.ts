/**
 * Parses what a user wrote into the value of a setting, or returns an error ("complaint") that says what is expected.
 *
 * The input is text (command line, environment) or any JSON value (file). No input causes an exception. A complaint is
 * a sentence fragment such as "must be a path"; the caller prefixes it with the source of the value.
 */
import { isName, NAME_WANTED } from '../ids.ts';
import { unreachable } from '../invariant.ts';
import { type Address, isHost, parseAddress, parseRedisAddress, PORT_MAX } from '../address.ts';
import { memoryValueOf } from '../maxmemory.ts';
import {
  type ChoiceSetting,
  type FlagSetting,
  type IntegerSetting,
  type ListSetting,
  type Setting,
  type TextForm,
  type Value,
  isListSetting,
} from './setting.ts';
import { REDIS_VERSIONS, redisVersionNamed } from '../redis-version.ts';

export type Parsed =
  | { readonly kind: 'value'; readonly value: Value }
  | { readonly kind: 'complaint'; readonly text: string };

export function parseValue(setting: Setting, raw: unknown): Parsed {
  if (isListSetting(setting)) return parseList(setting, raw);
  if (setting.kind === 'flag') return parseFlag(raw);
  if (Array.isArray(raw)) return complaint('must be given only once');
  if (typeof raw !== 'string' && typeof raw !== 'number') return complaint(`must be ${wanted(setting)}`);
  if (raw === '') return complaint(`needs a value: ${wanted(setting)}`);
  return parseScalar(setting, raw);
}

/** What a valid value looks like, as in "must be …". */
export function wanted(setting: Setting): string {
  switch (setting.kind) {
    case 'integer':
      return wantedInteger(setting);
    case 'integer-or-all':
      return `a whole number from ${setting.min} to ${setting.max}, or all`;
    case 'text':
      return textForms[setting.form].wanted;
    case 'choice':
      return listed(setting.choices);
    case 'flag':
      return 'true or false';
    case 'addresses':
      return `${setting.isPortOptional === true ? 'HOST or ' : ''}HOST:PORT, at most ${setting.max} of them`;
    case 'hosts':
      return `a host name, at most ${setting.max} of them`;
    case 'names':
      return `${NAME_WANTED}; at most ${setting.max} names`;
    case 'words':
      return `${setting.wanted}; at most ${setting.max} of them`;
    default:
      return unreachable(setting);
  }
}

function wantedInteger({ isMemoryValue, powerOfTwo, unit, min, max }: IntegerSetting): string {
  if (isMemoryValue === true) return 'a memory value, such as 1048576, 100mb or 2gb';
  const number = powerOfTwo === true ? 'a power of two' : 'a whole number';
  return `${number} from ${min} to ${max}${unit === undefined ? '' : ` (${unit})`}`;
}

/** The maximum number of bind addresses, as in Redis. */
const BINDS_MAX = 16;

function isBind(text: string): boolean {
  const hosts = text.split(/[\s,]+/).map((word) => word.replace(/^-/, ''));
  return hosts.length <= BINDS_MAX && hosts.every((host) => isHost(host) || host === '*' || host === '::*');
}

const textForms: Readonly<Record<TextForm, { readonly wanted: string; matches(text: string): boolean }>> = {
  password: { wanted: 'a password, without line breaks', matches: (text) => /^[^\r\n\0]{1,512}$/.test(text) },
  host: { wanted: 'a host name or an address', matches: isHost },
  bind: {
    wanted: `up to ${BINDS_MAX} addresses of this machine, * or ::*; with - before one that may be missing`,
    matches: isBind,
  },
  path: { wanted: 'a path', matches: (text) => !text.includes('\0') && text.length <= 4096 },
  name: { wanted: NAME_WANTED, matches: isName },
  'redis-version': {
    wanted: REDIS_VERSIONS.join(' or '),
    matches: (text) => redisVersionNamed(text) !== undefined,
  },
  ports: { wanted: 'ports, separated by commas', matches: (text) => portsOf(text) !== undefined },
};

/** The ports in a text such as `7001,7002`. Undefined if it is anything else. */
export function portsOf(text: string): readonly number[] | undefined {
  const ports = text.split(',').map((word) => wholeNumber(word, { min: 0, max: PORT_MAX }));
  return ports.every((port) => port !== undefined) ? ports : undefined;
}

function parseScalar(setting: Exclude<Setting, ListSetting | FlagSetting>, raw: string | number): Parsed {
  switch (setting.kind) {
    case 'integer':
      return parseInteger(setting, raw);
    case 'integer-or-all': {
      const value = raw === 'all' ? raw : wholeNumber(raw, setting);
      return value === undefined ? complaint(`must be ${wanted(setting)}`) : { kind: 'value', value };
    }
    case 'text': {
      const fits = typeof raw === 'string' && textForms[setting.form].matches(raw);
      return fits ? { kind: 'value', value: raw } : complaint(`must be ${wanted(setting)}`);
    }
    case 'choice':
      return parseChoice(setting, raw);
    default:
      return unreachable(setting);
  }
}

function parseInteger(setting: IntegerSetting, raw: string | number): Parsed {
  const digits = setting.isMemoryValue === true ? (memoryValueOf(`${raw}`)?.toString() ?? '') : raw;
  const number = wholeNumber(digits, setting);
  const fits = number !== undefined && (setting.powerOfTwo !== true || isPowerOfTwo(number));
  return fits ? { kind: 'value', value: number } : complaint(`must be ${wanted(setting)}`);
}

function parseChoice(setting: ChoiceSetting, raw: string | number): Parsed {
  const choice = setting.choices.find((name) => name === raw);
  return choice === undefined ? complaint(`must be ${wanted(setting)}`) : { kind: 'value', value: choice };
}

const FLAGS: ReadonlyMap<unknown, boolean> = new Map<unknown, boolean>([
  ...[true, 'true', '1'].map((word) => [word, true] as const),
  ...[false, 'false', '0', ''].map((word) => [word, false] as const),
]);

function parseFlag(raw: unknown): Parsed {
  const value = FLAGS.get(raw);
  return value === undefined ? complaint('must be true or false') : { kind: 'value', value };
}

function parseList(setting: ListSetting, raw: unknown): Parsed {
  const texts: readonly unknown[] = Array.isArray(raw) ? raw : [raw];
  const items: (Address | string)[] = [];
  const parse = itemParser(setting);
  // Items may be separated by commas. Environment variables need this, since they cannot be repeated.
  for (const text of texts.flatMap((one) => (typeof one === 'string' ? one.split(',') : [one]))) {
    const isText = typeof text === 'string' || (typeof text === 'number' && setting.kind === 'words');
    const item = isText ? parse(String(text).trim()) : undefined;
    if (item === undefined) return complaint(`must be ${wanted(setting)}`);
    items.push(item);
  }
  const fits = items.length > 0 && items.length <= setting.max;
  return fits ? { kind: 'value', value: items } : complaint(`must be ${wanted(setting)}`);
}

function itemParser(setting: ListSetting): (text: string) => Address | string | undefined {
  if (setting.kind === 'hosts') return (text) => (isHost(text) ? text : undefined);
  if (setting.kind === 'names') return (text) => (isName(text) ? text : undefined);
  if (setting.kind === 'words') return (text) => (setting.syntax.test(text) ? text : undefined);
  if (setting.isPortOptional === true) return (text) => parseAddress(text) ?? hostAlone(text);
  return setting.isAsRedis === true ? parseRedisAddress : parseAddress;
}

/** Parses a host without a port. Text with a single colon is rejected, because it was meant as `host:port`. */
function hostAlone(text: string): Address | undefined {
  const host = text.replace(/^\[(.*)\]$/, '$1');
  return isHost(host) && host.split(':').length !== 2 ? { host, port: 0 } : undefined;
}

/** Only decimal digits are accepted: `1e3`, `0x10`, ` 7` and `7.0` are usually mistakes. */
function wholeNumber(
  raw: string | number,
  { min, max }: { readonly min: number; readonly max: number },
): number | undefined {
  if (typeof raw === 'string' && !/^\d{1,16}$/.test(raw)) return undefined;
  const number = Number(raw);
  return Number.isSafeInteger(number) && number >= min && number <= max ? number : undefined;
}

const isPowerOfTwo = (number: number): boolean => number >= 1 && Number.isInteger(Math.log2(number));

/** Joins words as in `a, b or c`. */
export const listed = (words: readonly string[]): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} or ${words.at(-1) ?? ''}`;

const complaint = (text: string): Parsed => ({ kind: 'complaint', text });
