import { expect } from 'chai';

import { prng } from '../../../../src/common/util/prng.ts';
import { encoded } from '../../../../src/common/wire/layout.ts';
import { typeOfRecord } from '../../../../src/redis/datatypes/table.ts';
import {
  commitKeyOf,
  DECISION,
  decisionKeyOf,
  LOCK,
  lockKeyOf,
  PREPARED,
} from '../../../../src/redis/keyspace/locks/records.ts';
import { NEVER } from '../../../../src/redis/keyspace/time.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { endRecord, inquire } from '../../../../src/slave/serving/rounds/former-writes.ts';

const [NOW, AHEAD_MS] = [100_000, 5_000];
const [LOCK_KEY, DECISION_KEY] = [lockKeyOf('g.1'), decisionKeyOf('g.1')];

const put = (key, value = Buffer.from('v'), expiresAt = NEVER) => ({
  kind: 'put',
  key,
  value,
  isCollection: false,
  expiresAt,
});
const deletion = (key) => ({ kind: 'delete', key });

const prepared = encoded(PREPARED, { effects: [put('part')], planted: [], changes: [], messages: [] });
const lock = put(LOCK_KEY, encoded(LOCK, { host: 0, at: 0, ttlMs: 0, keys: [], prepared }));
const copied = (...effects) => ({ partition: 1, effects, changes: [] });

function writeSetOver(...records): WriteSet {
  const find = (key) => records.find((record) => record.key === key);
  return new WriteSet({ find, now: NOW, aheadMs: AHEAD_MS, random: prng(1), typeOfRecord });
}

describe('a lock of an earlier format', () => {
  it('is applied with the copies of its decision, and marked for archives', () => {
    const base = writeSetOver(lock, put('old'));
    expect(endRecord(base, LOCK_KEY, copied(put('copy'), deletion('old')))).to.equal(true);
    expect(base.effects).to.have.deep.members([
      put('part'),
      put('copy'),
      ...['old', commitKeyOf('g.1'), LOCK_KEY].map(deletion),
    ]);
  });

  it("gives copies their times by the partition's clock, and lets each arrive alive", () => {
    const base = writeSetOver(lock);
    endRecord(base, LOCK_KEY, copied(put('later', undefined, NOW), put('past', undefined, 1)));
    expect(['later', 'past'].map((key) => base.find(key)?.expiresAt)).to.deep.equal([
      NOW + AHEAD_MS,
      NOW + 1,
    ]);
  });

  it('is only removed without a decision', () => {
    const base = writeSetOver(lock);
    endRecord(base, LOCK_KEY);
    expect(base.effects).to.deep.equal([deletion(LOCK_KEY)]);
  });

  it('is not applied again by a repeated finding', () => {
    const base = writeSetOver();
    expect(endRecord(base, LOCK_KEY, copied(put('copy')))).to.equal(false);
    expect(base.effects).to.deep.equal([]);
  });

  it('keeps its decision from being deleted', () => {
    const inquiry = { asker: 0, asked: 1, record: DECISION_KEY };
    expect(inquire(writeSetOver(lock), inquiry)).to.equal(undefined);
    expect(inquire(writeSetOver(), inquiry)).to.include({ kind: 'finding' });
  });

  it('learns only its own writes from the decision, or after a log entry that there is none', () => {
    const writes = [{ ...copied(put('other')), partition: 2 }, copied(put('own'))];
    const decision = put(DECISION_KEY, encoded(DECISION, { at: 0, others: [1, 2], replies: [], writes }));
    const inquiry = { asker: 1, asked: 0, record: LOCK_KEY };
    expect(inquire(writeSetOver(decision), inquiry).decided.effects).to.deep.equal([put('own')]);
    const base = writeSetOver();
    expect(inquire(base, inquiry)).to.deep.equal({ kind: 'finding', inquiry, decided: undefined });
    expect(base.effects).to.have.length(1);
  });
});
