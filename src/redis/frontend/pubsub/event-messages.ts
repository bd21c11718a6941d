/**
 * The messages for a keyspace event, by the letters of `notify-keyspace-events`. The last four name the fields of a hash.
 *
 *     K   __keyspace@0__:user                  hset
 *     E   __keyevent@0__:hset                  user
 *     S   __subkeyspace@0__:user               hset|4:name,3:age
 *     T   __subkeyevent@0__:hset               4:user|4:name,3:age
 *     I   __subkeyspaceitem@0__:user⏎name      hset                    one for each field
 *     V   __subkeyspaceevent@0__:hset|user     4:name,3:age
 */
import { databaseOf, type Key, keyBytes, nameOf } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Message } from '../../../common/pubsub.ts';
import { fieldsIn, isFieldsEvent, type KeyChange, MODIFIED } from '../../../common/key-change.ts';
import { keyeventOf, keyspaceOf } from './channels.ts';
import { isWanted } from './event-classes.ts';

interface FieldEvent {
  readonly key: Key;
  readonly event: string;
  readonly fields: readonly Buffer[];
}

const counted = (text: string): string => `${text.length}:${text}`;

/** `wanted` is `notify-keyspace-events`. */
export function* messagesOf({ key, events }: KeyChange, wanted: string): Generator<Message> {
  const name = keyBytes(key);
  const database = databaseOf(key);
  for (const [at, event] of events.entries()) {
    if (event === MODIFIED || isFieldsEvent(event) || !isWanted(wanted, event)) continue;
    const bytes = Buffer.from(event);
    if (wanted.includes('K'))
      yield { isShard: false, channel: Buffer.concat([keyspaceOf(database), name]), payload: bytes };
    if (wanted.includes('E'))
      yield { isShard: false, channel: Buffer.concat([keyeventOf(database), bytes]), payload: name };
    const next = events[at + 1] ?? '';
    if (isFieldsEvent(next)) yield* fieldMessagesOf({ key, event, fields: fieldsIn(next) }, wanted);
  }
}

function* fieldMessagesOf({ key, event, fields }: FieldEvent, wanted: string): Generator<Message> {
  const name: string = nameOf(key);
  const texts = fields.map((field) => field.toString('latin1'));
  const list = texts.map(counted).join();
  const message = (kind: string, ending: string, payload: string): Message => {
    noteProgress();
    const channel = Buffer.from(`__subkey${kind}@${databaseOf(key)}__:${ending}`, 'latin1');
    return { isShard: false, channel, payload: Buffer.from(payload, 'latin1') };
  };
  if (wanted.includes('S')) yield message('space', name, `${event}|${list}`);
  if (wanted.includes('T')) yield message('event', event, `${counted(name)}|${list}`);
  // A line break in the key would hide where the field begins.
  if (wanted.includes('I') && !name.includes('\n'))
    for (const text of texts) yield message('spaceitem', `${name}\n${text}`, event);
  if (wanted.includes('V')) yield message('spaceevent', `${event}|${name}`, list);
}
