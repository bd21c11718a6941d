/** The types of Redis' modules in the data browser: how they are named and counted. */
import type { ConsoleReply } from '../../common/message/console.ts';
import { argOf, inGroupsOf, listOf } from '../replies.ts';

export const TIME_SERIES = 'TSDB-TYPE';
export const VECTOR_SET = 'vectorset';
export const SUGGESTIONS = 'trietype0';

interface ModuleType {
  /** The name for users, to whom the reply of TYPE says little. */
  readonly name: string;
  readonly units: readonly [one: string, many: string];
  /** The command that describes a value, and the field of its reply that counts the elements, if it has fields. */
  readonly info: string;
  readonly count?: string;
}

export const MODULE_TYPES: ReadonlyMap<string, ModuleType> = new Map([
  [
    'MBbloom--',
    { name: 'Bloom filter', units: ['item', 'items'], info: 'BF.INFO', count: 'Number of items inserted' },
  ],
  [
    TIME_SERIES,
    { name: 'time series', units: ['sample', 'samples'], info: 'TS.INFO', count: 'totalSamples' },
  ],
  [VECTOR_SET, { name: 'vector set', units: ['member', 'members'], info: 'VINFO', count: 'size' }],
  [SUGGESTIONS, { name: 'suggestions', units: ['suggestion', 'suggestions'], info: 'FT.SUGLEN' }],
]);

export type Fields = ReadonlyMap<string, ConsoleReply | undefined>;

export const fieldsOf = (reply: ConsoleReply | undefined): Fields =>
  new Map(inGroupsOf(2, listOf(reply)).map(([name, value]) => [argOf(name), value]));
