/** Seeded commands on HyperLogLogs, for the comparison with Valkey. */
import type { Args, Draw, Makers } from './random-commands.ts';

/** Only these commands name them: after PFCOUNT, their bytes differ in the cached count. */
export const hyperLogLogKeys = ['h1', 'h2', 'h3'].map((arg) => Buffer.from(arg));

const numbers = Array.from({ length: 100 }, (_, number) => number);

/** `anyKey`: one that may hold anything. */
export function hyperLogLogMakers({ pick, chance, some }: Draw, anyKey: () => Buffer): Makers {
  const element = (): Args => [Buffer.from(`${'x'.repeat(pick(numbers) % 20)}${pick(numbers)}`)];
  const sources = (): Args => some(() => [chance(90) ? pick(hyperLogLogKeys) : anyKey()], 2);
  return {
    pfadd: () => [pick(hyperLogLogKeys), ...some(element, pick([1, 3, 100]))],
    pfcount: () => [pick(hyperLogLogKeys), ...sources()],
    pfmerge: () => [pick(hyperLogLogKeys), ...sources()],
  };
}
