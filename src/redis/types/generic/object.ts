/**
 * OBJECT and MEMORY USAGE: how a value is stored.
 *
 * The replies are those that Redis would give for a value that was just set. Accesses are not recorded, so the idle
 * time is always 0.
 */
import { isOutgrown } from '../../keyspace/record.ts';
import { type Key, key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { read, type Row } from '../../commands/row.ts';
import { isWord } from '../../commands/parse/word.ts';
import type { Entry } from '../../keyspace/draft.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { isLargeEntry, largeIn } from '../../keyspace/pages/large.ts';
import { bytesOfElement } from '../../keyspace/packed.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';
import { isOfType } from '../../keyspace/entry.ts';
import { List } from '../list/list.ts';
import { MemberSet } from '../set/member-set.ts';
import { typeOfRecord } from '../table.ts';
import { encodingOfString } from '../string/encoding.ts';

const noFrequencies = new Failure(
  'ERR An LFU maxmemory policy is not selected, access frequency not tracked. ' +
    'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
);

/** The approximate size of a record without its key and value: checksum, expiry time, and its place in the tree. */
const RECORD_BYTES = 64;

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
  if (isWord(word, 'freq')) return noFrequencies;
  return isWord(word, 'refcount') ? 1 : 0;
};

/** `MEMORY USAGE key [SAMPLES count]`: the bytes in the store of one slave. */
const memory: Read = (args, data) => {
  const parser = new ArgumentParser(args, 3);
  if (parser.remaining === 2 && parser.take('samples')) parser.integer();
  const failure = parser.finish(undefined);
  if (failure !== undefined) return failure;
  const name = argument(args, 2);
  const found = data.entry(key(name));
  return found && name.length + bytesIn(found, data) + RECORD_BYTES;
};

/** Redis looks at as many elements if it is not told otherwise. */
const SAMPLES = 5;

function bytesIn(found: Entry, data: Data): number {
  if (!isLargeEntry(found)) return found.value.length;
  const { type, elements } = largeIn(found.value, data.pages);
  const samples = elements.slice(0, SAMPLES);
  const bytes = samples.reduce((sum, element) => sum + bytesOfElement(element), 0);
  return Math.round((bytes / samples.length) * elements.size * type.pages.copies);
}

export const objectCommands: readonly Row[] = [
  read('object', object, 'How a value is stored', {
    remark: '`IDLETIME` is always 0 and `REFCOUNT` 1; the encoding of every number is `int`',
    subcommands: {
      encoding: 'Inspect the internal encoding of a value',
      freq: 'Access frequencies are not tracked: an error',
      idletime: 'Accesses are not tracked: always 0',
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
