/**
 * Encodes the messages that the gateway and the slaves exchange on behalf of their clients.
 *
 *     PIAZZA DELIVER channel news hello         a published message; slaves leave out the first two words
 *     changes colour "set expire" size ""       changed keys, from a slave; replicas report them without events
 *     changes colour "2 set"                    the same in database 2
 */
import { databaseOf, type Key, key, keyBytes, keyIn } from '../../common/ids.ts';
import type { KeyChange } from '../../common/key-change.ts';
import type { Reply } from '../../common/reply.ts';
import type { Message } from './channels.ts';

export const wordsOf = ({ isShard, channel, payload }: Message): readonly Buffer[] => [
  Buffer.from(isShard ? 'shard' : 'channel'),
  channel,
  payload,
];

/** Undefined if these words are not a valid message. */
export function messageOf(words: readonly Reply[]): Message | undefined {
  const [space, channel, payload] = words;
  if (words.length !== 3 || !Buffer.isBuffer(space) || !Buffer.isBuffer(channel) || !Buffer.isBuffer(payload))
    return undefined;
  const name = space.toString('latin1');
  return name === 'channel' || name === 'shard' ? { isShard: name === 'shard', channel, payload } : undefined;
}

/** Approximately the memory that a message needs while it waits. */
export const weightOf = ({ channel, payload }: Message): number => 128 + channel.length + payload.length;

/** The same for the name of a key. */
export const weightOfKey = ({ length }: Key): number => 64 + length;

const CHANGES = Buffer.from('changes');

export function wordsOfChanges(changes: readonly KeyChange[]): readonly Buffer[] {
  const words: Buffer[] = [CHANGES];
  for (const { key: name, events } of changes) {
    const database = databaseOf(name);
    words.push(keyBytes(name), Buffer.from((database === 0 ? events : [`${database}`, ...events]).join(' ')));
  }
  return words;
}

/** Undefined if these words are not a list of changes. */
export function changesFrom(words: readonly Reply[]): readonly KeyChange[] | undefined {
  const [first, ...rest] = words;
  if (!Buffer.isBuffer(first) || !first.equals(CHANGES) || rest.length % 2 !== 0) return undefined;
  const changes: KeyChange[] = [];
  for (let index = 0; index < rest.length; index += 2) {
    const name = rest[index];
    const events = rest[index + 1];
    if (!Buffer.isBuffer(name) || !Buffer.isBuffer(events)) return undefined;
    changes.push(changeFrom(key(name), events.toString('latin1')));
  }
  return changes;
}

/** No event is a number. */
function changeFrom(name: Key, text: string): KeyChange {
  const [first = '', ...more] = text.split(' ');
  if (/^\d{1,5}$/.test(first)) return { key: keyIn(Number(first), name), events: more };
  return { key: name, events: first === '' ? [] : [first, ...more] };
}
