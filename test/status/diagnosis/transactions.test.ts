import { expect } from 'chai';

import { limitedStatus } from '../../../src/common/message/limited-status.ts';
import { USAGE } from '../../support/fakes/usage.ts';
import { linesOf, statusOf } from './scenes.ts';

const largeCopy = { command: 'RENAME', key: '"secret"', bytes: 2 << 20, bytesMax: 16 << 20 };

describe('findings about cross-partition transactions', () => {
  it('name the host of a lock that has outlasted a failover', () => {
    const awaited = [
      { partition: 7, locks: 2, decisions: 0 },
      { partition: 8, locks: 0, decisions: 1 },
    ];
    const after = (oldestMs: number) =>
      linesOf({ a: { usage: { locks: { partitions: 1, old: 2, oldestMs, awaited } } } });
    expect(after(9_999)).to.deep.equal([]);
    expect(after(10_000).join()).to.match(/^error locks: .* 2 locks for up to 10 s.* and partition 7: /);
  });

  it('name the command, the key and the cure of a large copy', () => {
    expect(linesOf({ b: { usage: { largeCopy } } }).join()).to.match(
      /^warning large-copies: .*RENAME .* copied 2.0 MiB .*"secret".*\{tag\}/,
    );
  });

  it('name no key to a user who is limited to some keys', () => {
    const status = limitedStatus(
      statusOf({ a: { usage: { largeCopy }, server: { usage: { ...USAGE, largeCopy } } } }),
    );
    expect(JSON.stringify(status)).not.to.include('secret');
    expect(linesOf({ status }).join()).to.include('2.0 MiB between partitions; the limit');
  });
});
