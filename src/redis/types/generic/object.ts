/**
 * OBJECT and MEMORY USAGE: how a value is stored.
 *
 * The replies are those that Redis would give for a value that was just set. Accesses are not recorded, so the idle
 * time is always 0.
 */
import { isOutgrown } from '../collection.ts';
import { key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { integerOf } from '../../commands/parse/integer.ts';
import { read, type Row } from '../../commands/row.ts';
import { isWord } from '../../commands/parse/word.ts';
import { argument, type Data, type Entry, type Read } from '../../keyspace/draft.ts';
import { typeOf } from '../../keyspace/entry.ts';
import { isLargeEntry, largeIn } from '../../keyspace/pages/large.ts';
import { bytesOfElement } from '../../keyspace/packed.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

const noFrequencies = new Failure(
  'ERR An LFU maxmemory policy is not selected, access frequency not tracked. ' +
    'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
);

/** Redis stores a text of up to this length together with its object header. */
const EMBEDDED_BYTES_MAX = 44;

/** The approximate size of a record without its key and value: checksum, expiry time, and its place in the tree. */
const RECORD_BYTES = 64;

/** Of small collections, and of those that have outgrown this. */
const encodings: Readonly<Record<string, readonly [small: string, outgrown: string]>> = {
  hash: ['listpack', 'hashtable'],
  list: ['quicklist', 'quicklist'],
  set: ['intset', 'hashtable'],
  zset: ['listpack', 'skiplist'],
};

const encodingOf = (found: Entry): string | undefined => {
  const { value, isCollection } = found;
  if (isCollection) return encodings[typeOf(found)]?.[isOutgrown(value) ? 1 : 0];
  if (integerOf(value) !== undefined) return 'int';
  return value.length <= EMBEDDED_BYTES_MAX ? 'embstr' : 'raw';
};

const object: Read = (args, data) => {
  const found = data.entry(key(argument(args, 2)));
  if (found === undefined) return undefined;
  const word = argument(args, 1);
  if (isWord(word, 'encoding')) return Buffer.from(encodingOf(found) ?? 'unknown');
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
  const { elements, ranks } = largeIn(found.value, data.pages);
  const samples = elements.slice(0, SAMPLES);
  const bytes = samples.reduce((sum, element) => sum + bytesOfElement(element), 0);
  return Math.round((bytes / samples.length) * elements.size * (ranks === undefined ? 1 : 2));
}

export const looking: readonly Row[] = [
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
    subcommands: { usage: 'How much room a key takes, roughly' },
  }),
];
