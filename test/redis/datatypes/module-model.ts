/** Conversations and dumps for the tests of Bloom filters, time series and vector sets. */
import { expect } from 'chai';
import fc from 'fast-check';

import { key } from '../../../src/common/ids.ts';
import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import { EMPTY } from '../../../src/common/util/empty.ts';
import { decodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { contentOf } from '../../../src/redis/dumps/payload.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { Crc64 } from '../../../src/redis/rdb/crc64.ts';
import { decodeReply } from '../../../src/redis/resp/scanner.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { commandsOfContents } from '../../../src/transfer/apply/record-commands.ts';
import { parseRecord, recordText } from '../../../src/transfer/files/ndjson.ts';
import { unpacked } from '../../../src/transfer/parts.ts';
import { argsOf, Model, textOf } from './model.ts';

export class ModuleModel {
  readonly data = Object.assign(new Model(), { holdsAll: true });

  /** `overrides` are set on the data. */
  constructor(overrides: object = {}) {
    Object.assign(this.data, overrides);
  }

  ask(...args: readonly (string | number | bigint | Buffer)[]): Reply {
    return this.data.answer(args.map((arg) => (Buffer.isBuffer(arg) ? arg : Buffer.from(`${arg}`))));
  }

  /** The reply as a client of RESP2 reads it. */
  say(line: string): string {
    return textOf(decodeReply(encodeReply(this.data.answer(argsOf(line)), 2)));
  }

  wireOf(line: string, protocol: 2 | 3): string {
    return encodeReply(this.data.answer(argsOf(line)), protocol)
      .toString('latin1')
      .trim()
      .replaceAll('\r\n', ' ');
  }

  /** Holds the conversation, and compares every reply with the one behind its arrow. */
  expect(lines: string): this {
    const told = lines.match(/\S.*/g) ?? [];
    const commands = told.map((line) => line.split('→')[0] ?? '');
    expect(commands.map((command) => `${command}→ ${this.say(command)}`)).to.deep.equal(told);
    return this;
  }

  dump(name: string): Buffer {
    return this.ask('DUMP', name) as Buffer;
  }

  /** The key's whole value in one record. */
  recordOf(name: string): Buffer {
    const entry = this.data.find(key(Buffer.from(name)));
    return entry === undefined ? EMPTY : new WriteSet(this.data).whole(entry).value;
  }
}

/** Checks that RESTORE, the commands for large values, and a line of an export each give the same value again. */
export function expectToTravel(model: ModuleModel, name: string): void {
  const record = model.recordOf(name);
  const other = new ModuleModel();
  expect(other.ask('RESTORE', 'whole', 0, model.dump(name))).to.equal(OK);
  expect(other.dump('whole').equals(model.dump(name))).to.equal(true);
  const found = unpacked(model.dump(name));
  for (const part of found.kind === 'parts' ? found.parts : [])
    for (const args of commandsOfContents(Buffer.from('parts'), part.type, part))
      expect(other.ask(...args)).to.equal(OK);
  expect(other.recordOf('parts').equals(other.recordOf('whole'))).to.equal(true);
  const line = recordText({ key: Buffer.from(name), value: EMPTY, collection: decodeCollection(record) });
  const parsed = parseRecord(line);
  expect(parsed.kind === 'records' && parsed.records[0]?.value.equals(record)).to.equal(true);
}

/** Checks that a payload with changed bytes is refused, or gives a value that the commands take. They name it `k`. */
export function expectSafeRestores(payload: Buffer, lines: readonly string[]): void {
  const changes = fc.array(fc.tuple(fc.nat(contentOf(payload).length - 1), fc.nat(255)), { maxLength: 3 });
  const property = fc.property(changes, (some) => {
    const bytes = Buffer.from(payload.subarray(0, -8));
    for (const [at, byte] of some) bytes[at] = byte;
    const model = new ModuleModel();
    if (
      model.ask('RESTORE', 'k', 0, Buffer.concat([bytes, new Crc64().update(bytes).bytes])) instanceof Failure
    )
      return;
    for (const line of lines) expect(model.say(line)).not.to.include('damaged');
  });
  fc.assert(property);
}
