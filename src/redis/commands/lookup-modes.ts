/**
 * A command's `LookupMode` (`keyspace/lookups.ts`): whether its lookups count as keyspace hits and misses, and whether
 * they count as accesses for LRU and LFU. Both rules follow Valkey.
 */
import { type LookupMode, UNNOTICED } from '../keyspace/lookups.ts';
import { isKeyword } from '../resp/parse/keyword.ts';
import { commandOf, commands, type CommandSpec } from './registry.ts';

const namesIn = (text: string): ReadonlySet<string> => new Set(text.split(' '));

/** Commands that inspect a key without counting as an access. */
const GLANCING = namesIn('exists type ttl pttl expiretime pexpiretime object');

/** Writes that also count as reads of all keys that they look up. For `READING_FIRST`, only the first key counts. */
const READING = namesIn(
  'getex getdel getset bitop pfmerge sort sinterstore sunionstore sdiffstore zinterstore zunionstore zdiffstore ' +
    'zrangestore geosearchstore georadius georadiusbymember xreadgroup xack xclaim xautoclaim hgetex',
);
const READING_FIRST = namesIn('copy');

/** Commands that create keys without needing more space. */
const MOVING = namesIn('rename renamenx move smove');

function lookupModeFor({ name, kind, group, grows, splits }: CommandSpec): LookupMode {
  if (
    (kind !== 'read' && kind !== 'write') ||
    group === 'scripting' ||
    group === 'search' ||
    name === 'memory'
  )
    return UNNOTICED;
  return {
    counted: kind === 'read' || READING.has(name) ? Infinity : Number(READING_FIRST.has(name)),
    touches: name === 'touch' ? 'always' : GLANCING.has(name) ? 'never' : 'usually',
    creates: grows || MOVING.has(name),
    repeats: splits !== undefined,
  };
}

const lookupModes: readonly LookupMode[] = commands.map(lookupModeFor);

const SET_AND_GET: LookupMode = { counted: 1, touches: 'usually', creates: true, repeats: false };

/** `args` begins with the command's name. */
export function lookupModeOf(args: readonly Buffer[], spec = args[0] && commandOf(args[0])): LookupMode {
  if (spec === undefined) return UNNOTICED;
  const hasGet =
    spec.name === 'set' && args.length > 3 && args.some((arg, at) => at > 2 && isKeyword(arg, 'get'));
  return hasGet ? SET_AND_GET : (lookupModes[spec.index] ?? UNNOTICED);
}
