/**
 * A stream in a line of `export` and `import`. Only `entries` is required. Counts are strings, since they have 64 bits.
 *
 *     {"entries":[["1-0","field","value"]],"lastId":"1-0","maxDeletedId":"0-0","entriesAdded":"1","groups":[{"name":"g",
 *      "lastId":"1-0","entriesRead":"1","consumers":[{"name":"c","seenAt":1767225600000,"activeAt":-1}],
 *      "pending":[{"id":"1-0","consumer":"c","deliveredAt":1767225600000,"count":"1"}]}],
 *      "producers":{"seconds":100,"messagesMax":100,"added":"1","duplicates":"0","messages":[["producer","message","1-0"]]}}
 *
 * A pending id that XNACK has released has a `turn` (its position in the queue of released ids) instead of `consumer`
 * and `deliveredAt`.
 */
import { Failure } from '../../../../common/reply.ts';
import type { KnownFields } from '../../../../common/util/json-fields.ts';
import { integerOf } from '../../../resp/parse/integer.ts';
import type { JsonForm } from '../../descriptor.ts';
import { StreamBuilder, type WholeGroup, type WholeProducers, wholeStreamOf } from './contents.ts';
import { type Id, ID_MIN, idText, parseId } from '../id.ts';
import {
  decodeFields,
  type Delivery,
  idIn,
  isTurn,
  nackedDelivery,
  NEVER_ACTIVE,
  UNKNOWN,
} from '../layout.ts';

const spelled = (id: Id): string => idText(id).toString('latin1');

const write: JsonForm['write'] = (contents, textOf) => {
  const { summary, entries, groups, producers } = wholeStreamOf(contents);
  return {
    entries: entries.map(([key, value]) => [spelled(idIn(key)), ...decodeFields(value).map(textOf)]),
    lastId: spelled(summary.lastId),
    maxDeletedId: spelled(summary.maxDeletedId),
    entriesAdded: `${BigInt.asIntN(64, summary.entriesAdded)}`,
    groups: groups.map(({ name, lastId, entriesRead, consumers, pending }) => ({
      name: textOf(name),
      lastId: spelled(lastId),
      entriesRead: `${entriesRead}`,
      consumers: consumers.map((consumer) => ({ ...consumer, name: textOf(consumer.name) })),
      pending: pending.map(({ id, consumer, deliveredAt, count, turn }) => ({
        id: spelled(id),
        ...(turn === undefined ? { consumer: textOf(consumer), deliveredAt } : { turn }),
        count: `${count}`,
      })),
    })),
    ...(producers && {
      producers: {
        seconds: producers.seconds,
        messagesMax: producers.messagesMax,
        added: `${BigInt.asIntN(64, producers.added)}`,
        duplicates: `${BigInt.asIntN(64, producers.duplicates)}`,
        messages: producers.messages.map(({ producer, name, id }) => [
          textOf(producer),
          textOf(name),
          spelled(id),
        ]),
      },
    }),
  };
};

const fieldOf = (object: unknown, name: string): unknown =>
  typeof object === 'object' && object !== null ? Reflect.get(object, name) : undefined;

/**
 * Reads JSON values, and keeps the first error in `complaint`. After an error, the returned values are placeholders.
 */
class Values {
  complaint: string | undefined;
  readonly #bytesOf: (text: unknown) => Buffer | string;

  constructor(bytesOf: (text: unknown) => Buffer | string) {
    this.#bytesOf = bytesOf;
  }

  check(flaw: string | undefined): void {
    if (flaw !== undefined) this.complaint ??= `is a stream with ${flaw}`;
  }

  #invalid<Value>(what: string, instead: Value): Value {
    this.check(`${what} that is missing or not valid`);
    return instead;
  }

  list(value: unknown): readonly unknown[] {
    return Array.isArray(value) ? value : this.#invalid('a list', []);
  }

  text(value: unknown): Buffer {
    const bytes = this.#bytesOf(value);
    if (typeof bytes !== 'string') return bytes;
    this.check(`a text that ${bytes}`);
    return Buffer.of();
  }

  id(value: unknown): Id {
    const id = parseId(Buffer.from(typeof value === 'string' ? value : ''));
    return id instanceof Failure ? this.#invalid('an id', ID_MIN) : id;
  }

  count(value: unknown): bigint {
    const digits = typeof value === 'string' || Number.isSafeInteger(value) ? String(value) : '';
    return BigInt(integerOf(Buffer.from(digits)) ?? this.#invalid('a count', 0));
  }

  time(value: unknown): number {
    return Number.isSafeInteger(value) ? Number(value) : this.#invalid('a time', 0);
  }
}

function deliveryOf(pending: unknown, values: Values): Delivery {
  const turn = fieldOf(pending, 'turn');
  if (isTurn(turn)) return nackedDelivery(values.count(fieldOf(pending, 'count')), turn);
  return {
    consumer: values.text(fieldOf(pending, 'consumer')),
    deliveredAt: values.time(fieldOf(pending, 'deliveredAt')),
    count: values.count(fieldOf(pending, 'count')),
  };
}

const groupOf = (group: unknown, values: Values): WholeGroup => ({
  name: values.text(fieldOf(group, 'name')),
  lastId: values.id(fieldOf(group, 'lastId')),
  entriesRead: values.count(fieldOf(group, 'entriesRead') ?? `${UNKNOWN}`),
  consumers: values.list(fieldOf(group, 'consumers') ?? []).map((consumer) => ({
    name: values.text(fieldOf(consumer, 'name')),
    seenAt: values.time(fieldOf(consumer, 'seenAt')),
    activeAt: values.time(fieldOf(consumer, 'activeAt') ?? NEVER_ACTIVE),
  })),
  pending: values.list(fieldOf(group, 'pending') ?? []).map((pending) => ({
    id: values.id(fieldOf(pending, 'id')),
    ...deliveryOf(pending, values),
  })),
});

const producersOf = (producers: unknown, values: Values): WholeProducers => ({
  seconds: Number(values.count(fieldOf(producers, 'seconds'))),
  messagesMax: Number(values.count(fieldOf(producers, 'messagesMax'))),
  added: values.count(fieldOf(producers, 'added')),
  duplicates: values.count(fieldOf(producers, 'duplicates')),
  messages: values.list(fieldOf(producers, 'messages')).map((message) => {
    const [producer, name, id, ...rest] = values.list(message);
    if (rest.length > 0) values.check('a message that has more than a producer, a name and an id');
    return { producer: values.text(producer), name: values.text(name), id: values.id(id) };
  }),
});

const read: JsonForm['read'] = (stream, bytesOf, items) => {
  const values = new Values(bytesOf);
  const builder = new StreamBuilder(items);
  let topId = ID_MIN;
  for (const entry of values.list(fieldOf(stream, 'entries'))) {
    const [id, ...texts] = values.list(entry);
    topId = values.id(id);
    const fields = texts.map((text) => values.text(text));
    values.check(builder.addEntry(topId, fields));
  }
  const head = {
    lastId: values.id(fieldOf(stream, 'lastId') ?? spelled(topId)),
    maxDeletedId: values.id(fieldOf(stream, 'maxDeletedId') ?? '0'),
    entriesAdded: values.count(fieldOf(stream, 'entriesAdded') ?? builder.length),
  };
  values.check(builder.setHead(head));
  for (const group of values.list(fieldOf(stream, 'groups') ?? []))
    values.check(builder.addGroup(groupOf(group, values)));
  const producers = fieldOf(stream, 'producers');
  if (producers !== undefined) values.check(builder.setProducers(producersOf(producers, values)));
  if (items.isOver) values.check('an entry of more than 129 MiB, or a name of more than 64 KiB');
  return values.complaint;
};

const FIELDS: KnownFields = {
  entries: true,
  lastId: true,
  maxDeletedId: true,
  entriesAdded: true,
  groups: {
    name: true,
    lastId: true,
    entriesRead: true,
    consumers: { name: true, seenAt: true, activeAt: true },
    pending: { id: true, consumer: true, deliveredAt: true, count: true, turn: true },
  },
  producers: { seconds: true, messagesMax: true, added: true, duplicates: true, messages: true },
};

export const streamJson: JsonForm = { fields: FIELDS, write, read };
