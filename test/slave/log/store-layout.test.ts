/** Keys of more than 1 KiB, which the store has under their beginning and a hash. */
import { expect } from 'chai';

import { key, keyBytes } from '../../../src/common/ids.ts';
import { BrokenStore } from '../../../src/common/store/sealed.ts';
import { dataKey, restOfName } from '../../../src/slave/log/store-layout.ts';
import { advance } from '../../../src/slave/replication/history.ts';
import { decodeRecord, encodeRecord } from '../../../src/slave/tables/record.ts';
import { lookup } from '../../../src/slave/tables/tables.ts';
import { FILL_MS, P } from '../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../support/fakes/slave-dispatcher.ts';

/** In one slot, and alike but for their ends. */
const NAMES = [1_024, 1_025, 32_768, 65_536].flatMap((length) =>
  ['a', 'b'].map((end) => `{t}${end.padStart(length - 3, 'k')}`),
);
const LONGEST = NAMES.at(-1) ?? '';

describe('long keys', () => {
  for (const isStored of [false, true])
    it(`are told apart, also after a restart (${isStored ? 'stored' : 'in the log'})`, () => {
      const dispatcher = new SlaveDispatcher();
      const values = NAMES.map((_, index) => `$1 ${index}`);
      dispatcher.say(...NAMES.map((name, index) => `SET ${name} ${index}`));
      if (isStored) dispatcher.bench.fill();
      expect(dispatcher.say(...NAMES.map((name) => `GET ${name}`))).to.deep.equal(values);
      const again = dispatcher.bench.restart();
      advance(again.replica, again.replica.log.end.seq, again.state.host);
      const found = NAMES.map((name) => lookup(again.tables, again.replica.table, key(Buffer.from(name))));
      expect(found.map((stored) => `$1 ${stored?.value.toString()}`)).to.deep.equal(values);
    });

  it('are each scanned once, with cursors that end at them', () => {
    const dispatcher = new SlaveDispatcher();
    dispatcher.say(...NAMES.slice(3).map((name) => `SET ${name} x`));
    dispatcher.bench.fill();
    dispatcher.say(...NAMES.slice(0, 4).map((name) => `SET ${name} x`));
    const found: string[] = [];
    for (let cursor: string | undefined; cursor !== '0';) {
      const args = dispatcher.say(`SCAN ${cursor ?? 0} COUNT 1`)[0]?.split(' ') ?? [];
      cursor = args[2];
      found.push(...args.filter((arg) => arg.startsWith('{t}')));
    }
    expect(found.map((name) => NAMES.indexOf(name)).sort()).to.deep.equal(NAMES.map((_, index) => index));
  });

  it('are removed from the store when they have expired', () => {
    const dispatcher = new SlaveDispatcher();
    dispatcher.say(`SET ${LONGEST} x PX ${FILL_MS + 1}`, 'SELECT 1', `SET ${LONGEST} x PX ${FILL_MS + 1}`);
    dispatcher.bench.fill();
    expect(dispatcher.bench.replica.table.count).to.equal(2);
    for (let times = 0; times < 2; times += 1) dispatcher.bench.fill();
    expect(dispatcher.bench.replica.table.count).to.equal(0);
  });

  it('end at 64 KiB', () => {
    expect(new SlaveDispatcher().say(`SET ${LONGEST}k x`)[0]).to.match(/^-LIMIT /);
  });

  it('have a key in the store that no short one has, and those are stored as they are', () => {
    const [short = Buffer.alloc(0), ...long] = [0, 2, 7].map((at) =>
      dataKey(P, key(Buffer.from(NAMES[at] ?? ''))),
    );
    expect(short.subarray(5).toString()).to.equal(NAMES[0]);
    expect(long.map(({ length }) => length - short.length)).to.deep.equal([1, 1]);
  });

  it('have all of their name under the checksum', () => {
    const name = key(Buffer.from(LONGEST));
    const stored = { value: Buffer.from('x'), isCollection: false, expiresAt: 0 };
    const record = encodeRecord(dataKey(P, name), stored, restOfName(name));
    expect(decodeRecord(dataKey(P, name), record)).to.deep.equal(stored);
    record[keyBytes(name).length >> 1] = 0;
    expect(() => decodeRecord(dataKey(P, name), record)).to.throw(BrokenStore);
  });
});
