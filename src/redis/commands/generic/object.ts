/**
 * OBJECT and MEMORY USAGE: how a value is stored.
 *
 * The reported encoding is the one that the value would have in Redis. A string or a list is treated as if it had just
 * been written.
 */
import { isOutgrown } from '../../keyspace/record.ts';
import { type Key, key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { read, type Row } from '../../datatypes/row.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Entry } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { isLargeEntry, largeIn } from '../../keyspace/pages/large.ts';
import { pagesWeightOf, weightOf } from '../../keyspace/weight.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { isOfType } from '../../keyspace/entry.ts';
import { List } from '../../datatypes/list/list.ts';
import { MemberSet } from '../../datatypes/set/member-set.ts';
import { typeOfRecord } from '../../datatypes/table.ts';
import { encodingOfString } from '../../datatypes/string/encoding.ts';

const SWITCHING =
  'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.';
const noFrequencies = new Failure(
  `ERR An LFU maxmemory policy is not selected, access frequency not tracked. ${SWITCHING}`,
);
const noIdleTimes = new Failure(
  `ERR An LFU maxmemory policy is selected, idle time not tracked. ${SWITCHING}`,
);

/**
 * Listpack sizes in Redis. An element takes two bytes more than its text. `list-max-listpack-size` has five size
 * classes, each twice the previous one.
 */
const LISTPACK = { headBytes: 7, elementBytes: 2, smallestBytes: 4_096, classes: 5, countedBytes: 8_192 };

function isShortList({ texts }: List, listSize: number): boolean {
  if (listSize >= 0 && texts.length > Math.max(1, listSize)) return false;
  const doublings = Math.min(-listSize, LISTPACK.classes) - 1;
  const bytesMax = listSize >= 0 ? LISTPACK.countedBytes : LISTPACK.smallestBytes << doublings;
  let bytes = LISTPACK.headBytes;
  return texts.every(({ length }) => (bytes += length + LISTPACK.elementBytes) <= bytesMax);
}

function encodingOf(name: Key, found: Entry, data: Data): string | undefined {
  const { value, isCollection } = found;
  if (!isCollection) return encodingOfString(value);
  if (isOfType(found, MemberSet.type)) return data.open(name, MemberSet).encoding;
  if (isOfType(found, List.type) && isShortList(data.open(name, List), data.encodingLimits.listSize))
    return 'listpack';
  return typeOfRecord(value)?.encodings[isOutgrown(value) ? 1 : 0];
}

const object: Read = (args, data) => {
  const name = key(argument(args, 2));
  const found = data.entry(name);
  if (found === undefined) return undefined;
  const arg = argument(args, 1);
  if (isKeyword(arg, 'encoding')) return Buffer.from(encodingOf(name, found, data) ?? 'unknown');
  if (isKeyword(arg, 'refcount')) return 1;
  return isKeyword(arg, 'freq') ? frequencyOf(name, data) : idleSecondsOf(name, data);
};

function frequencyOf(name: Key, data: Data): number | Failure {
  const { lookups } = data;
  return lookups?.isLfu === true ? lookups.frequencyOf(data.keyOf(name)) : noFrequencies;
}

function idleSecondsOf(name: Key, data: Data): number | Failure {
  const { lookups } = data;
  return lookups?.isLfu === true ? noIdleTimes : (lookups?.idleSecondsOf(data.keyOf(name)) ?? 0);
}

/** `MEMORY USAGE key [SAMPLES count]`: the bytes that the key counts towards `maxmemory`. */
const memory: Read = (args, data) => {
  const parser = new ArgumentParser(args, 3);
  if (parser.remaining === 2 && parser.take('samples')) parser.integer();
  const failure = parser.finish(undefined);
  if (failure !== undefined) return failure;
  const name = key(argument(args, 2));
  const found = data.entry(name);
  if (found === undefined) return undefined;
  const onPages = isLargeEntry(found)
    ? pagesWeightOf(largeIn(typeOfRecord(found.value), found.value, data.pages), SAMPLES)
    : 0;
  return weightOf(data.keyOf(name), found) + onPages;
};

/** The number of elements that MEMORY USAGE samples. Redis has the same default. */
const SAMPLES = 5;

export const objectCommands: readonly Row[] = [
  read('object', object, 'How a value is stored', {
    remark: 'a string or a list has the `ENCODING` of one that was just written',
    subcommands: {
      encoding: 'Inspect the internal encoding of a value',
      freq: 'Get the logarithmic counter of the uses of a key',
      idletime: 'Get the seconds since a key was last used',
      refcount: 'Get the number of references to a value: always 1',
    },
  }),
  read('memory', memory, 'Commands about memory', {
    remark: '`USAGE` is an estimate',
    subcommands: {
      usage: 'Estimate the memory usage of a key',
      stats: 'The memory of this server, as in INFO',
      doctor: 'Where to look for problems with memory',
      purge: 'Accepted, without effect',
    },
  }),
];
