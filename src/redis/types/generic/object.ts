/**
 * OBJECT and MEMORY USAGE: how a value is stored.
 *
 * Encodings are those that Redis would give a value that was just set.
 */
import { isOutgrown } from '../../keyspace/record.ts';
import { type Key, key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { read, type Row } from '../../commands/row.ts';
import { isWord } from '../../commands/parse/word.ts';
import type { Entry } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { isLargeEntry, largeIn } from '../../keyspace/pages/large.ts';
import { pagesWeightOf, weightOf } from '../../keyspace/weight.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';
import { isOfType } from '../../keyspace/entry.ts';
import { List } from '../list/list.ts';
import { MemberSet } from '../set/member-set.ts';
import { typeOfRecord } from '../table.ts';
import { encodingOfString } from '../string/encoding.ts';

const SWITCHING =
  'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.';
const noFrequencies = new Failure(
  `ERR An LFU maxmemory policy is not selected, access frequency not tracked. ${SWITCHING}`,
);
const noIdleTimes = new Failure(
  `ERR An LFU maxmemory policy is selected, idle time not tracked. ${SWITCHING}`,
);

const encodingOf = ({ value, isCollection }: Entry): string | undefined =>
  isCollection ? typeOfRecord(value)?.encodings[isOutgrown(value) ? 1 : 0] : encodingOfString(value);

/** The defaults of Redis. A list's elements take two bytes more than their texts. */
const LISTPACK = { members: 128, memberBytes: 64, listBytes: 8_192 };

/** Redis keeps small lists in a listpack, and small sets that are not all integers. */
function isListpack(name: Key, found: Entry, data: Data): boolean {
  if (isOfType(found, MemberSet.type) && isOutgrown(found.value)) {
    const { size, members } = data.open(name, MemberSet);
    return (
      size <= LISTPACK.members && members.slice(0, size).every(({ length }) => length <= LISTPACK.memberBytes)
    );
  }
  if (!isOfType(found, List.type)) return false;
  let bytes = 0;
  data.open(name, List).texts.every(({ length }) => (bytes += length + 2) <= LISTPACK.listBytes);
  return bytes <= LISTPACK.listBytes;
}

const object: Read = (args, data) => {
  const name = key(argument(args, 2));
  const found = data.entry(name);
  if (found === undefined) return undefined;
  const word = argument(args, 1);
  if (isWord(word, 'encoding'))
    return Buffer.from(isListpack(name, found, data) ? 'listpack' : (encodingOf(found) ?? 'unknown'));
  if (isWord(word, 'refcount')) return 1;
  return isWord(word, 'freq') ? frequencyOf(name, data) : idleSecondsOf(name, data);
};

function frequencyOf(name: Key, data: Data): number | Failure {
  const { lookups } = data;
  return lookups?.isLfu === true ? lookups.frequencyOf(data.keyOf(name)) : noFrequencies;
}

function idleSecondsOf(name: Key, data: Data): number | Failure {
  const { lookups } = data;
  return lookups?.isLfu === true ? noIdleTimes : (lookups?.idleSecondsOf(data.keyOf(name)) ?? 0);
}

/** `MEMORY USAGE key [SAMPLES count]`: what it counts for `maxmemory`. */
const memory: Read = (args, data) => {
  const parser = new ArgumentParser(args, 3);
  if (parser.remaining === 2 && parser.take('samples')) parser.integer();
  const failure = parser.finish(undefined);
  if (failure !== undefined) return failure;
  const name = key(argument(args, 2));
  const found = data.entry(name);
  if (found === undefined) return undefined;
  const onPages = isLargeEntry(found) ? pagesWeightOf(largeIn(found.value, data.pages), SAMPLES) : 0;
  return weightOf(data.keyOf(name), found) + onPages;
};

/** Redis looks at as many elements if it is not told otherwise. */
const SAMPLES = 5;

export const objectCommands: readonly Row[] = [
  read('object', object, 'How a value is stored', {
    remark: '`REFCOUNT` is always 1; the encoding of every number is `int`',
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
