import { expect } from 'chai';

import type { AwaitedPartition } from '../../../src/common/message/transaction-usage.ts';
import { tornLines, transactionsText } from '../../../src/status/text/transactions-text.ts';
import { statusOf } from '../diagnosis/scenes.ts';

const RING = { partitions: 2, lost: [{ partition: 1, slaves: [] }] };

const reporting = (...awaited: readonly AwaitedPartition[]) =>
  statusOf({ status: RING, a: { usage: { locks: { partitions: 1, old: 0, oldestMs: 0, awaited } } } });

describe('the line about transactions in the status', () => {
  it('sums up all gateways, and is left out if nothing has happened', () => {
    const usage = { transactions: { committed: 2, read: 0, conflicts: 1, recovered: 0, copiedBytes: 0 } };
    expect(transactionsText(statusOf({ a: { usage }, b: { usage } }))).to.match(/: 4 commits, 2 conflicts$/);
    expect(transactionsText(statusOf())).to.equal(undefined);
  });
});

describe('what a forfeit would tear', () => {
  it('counts the locks and decisions that wait for the lost partition', () => {
    const status = reporting(
      { partition: 1, locks: 2, decisions: 3 },
      { partition: 0, locks: 9, decisions: 9 },
    );
    expect(tornLines(status, [0, 1]).join('\n')).to.match(/^2 locks .*\n3 parts .*$/);
  });

  it('is nothing only if all other partitions have reported', () => {
    expect(tornLines(reporting(), [1]).join()).to.include('no transaction');
    for (const status of [statusOf({ status: RING }), { ...reporting(), partitions: 3 }])
      expect(tornLines(status, [1]).join()).to.match(/^1 other partition has not reported: it is unknown/);
  });
});
