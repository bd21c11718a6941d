/** The readers (`setting-values.ts`) of settings whose values have several parts, or a unit. */
import { memoryValueOf } from '../../common/maxmemory.ts';
import type { ClientLimits, OutputLimit } from '../resp/client-limits.ts';
import type { Reader } from './setting-values.ts';

/** The maximum length of a value; far more than any sensible value needs. */
const BYTES_MAX = 1_024;

const wordsIn = (bytes: Buffer): readonly string[] | undefined =>
  bytes.length > BYTES_MAX ? undefined : bytes.toString('latin1').split(' ').filter(Boolean);

/** `100mb`, or `10%`. */
export const bytesOrPercent: Reader = (bytes) => {
  const text = bytes.toString('latin1', 0, BYTES_MAX);
  if (/^\d{1,18}%$/.test(text)) {
    const percent = parseInt(text, 10);
    if (percent > 100) return { why: 'percentage argument must be less or equal to 100' };
    return { value: percent === 0 ? '0' : `${percent}%` };
  }
  const found = memoryValueOf(text);
  return found === undefined ? { why: 'argument must be a memory or percent value' } : { value: `${found}` };
};

export const percentiles: Reader = (bytes) => {
  const found = wordsIn(bytes)?.map(Number);
  if (found === undefined || found.some(Number.isNaN))
    return { why: 'Invalid latency-tracking-info-percentiles parameters' };
  return found.every((one) => one >= 0 && one <= 100)
    ? { value: found.join(' ') }
    : { why: 'latency-tracking-info-percentiles parameters should sit between [0.0,100.0]' };
};

const CLASSES: readonly string[] = ['normal', 'slave', 'pubsub'];
const WORDS_A_CLASS = 4;

const SIZE_MAX = 2n ** 64n - 1n;

const atMost64Bits = (size: bigint | undefined): bigint | undefined =>
  size !== undefined && size > SIZE_MAX ? SIZE_MAX : size;

/** `class hard soft seconds`, any number of times. */
export const outputLimits: Reader = (bytes) => {
  const words = wordsIn(bytes);
  if (words === undefined || words.length % WORDS_A_CLASS !== 0)
    return { why: 'Wrong number of arguments in buffer limit configuration.' };
  const limits: string[] = [];
  for (let at = 0; at < words.length; at += WORDS_A_CLASS) {
    const [typed = '', hard = '', soft = '', seconds = ''] = words.slice(at);
    const name = typed.toLowerCase().replace(/^replica$/, 'slave');
    if (!CLASSES.includes(name))
      return { why: 'Invalid client class specified in buffer limit configuration.' };
    const sizes = [hard, soft].map(memoryValueOf).map(atMost64Bits);
    if (sizes.includes(undefined) || !/^\d{1,10}$/.test(seconds))
      return { why: 'Error in hard, soft or soft_seconds setting in buffer limit configuration.' };
    limits.push([name, ...sizes, Number(seconds)].join(' '));
  }
  return { value: limits.join(' ') };
};

/** A client class's hard limit, soft limit and seconds, from its last occurrence in a normalised value. */
function numbersOf(name: string, value: string): readonly string[] {
  const words = value.split(' ');
  const at = words.lastIndexOf(name);
  return words.slice(at + 1, at + WORDS_A_CLASS);
}

/** Merges two `client-output-buffer-limit` values. Client classes missing from `later` keep their limits. */
export const mergedOutputLimits = (before: string, later: string): string =>
  CLASSES.flatMap((name) => [name, ...numbersOf(name, `${before} ${later}`)]).join(' ');

export function outputLimitsIn(value: string): Pick<ClientLimits, 'normal' | 'pubsub'> {
  const limitOf = (name: string): OutputLimit => {
    const [hard = 0, soft = 0, seconds = 0] = numbersOf(name, value).map(Number);
    return { hardBytes: hard || Infinity, softBytes: soft || Infinity, softMs: seconds * 1_000 };
  };
  return { normal: limitOf('normal'), pubsub: limitOf('pubsub') };
}
