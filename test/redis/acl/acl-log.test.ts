import { expect } from 'chai';

import { AclLog, type Refused } from '../../../src/redis/acl/acl-log.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';

const REFUSED: Refused = {
  reason: 'key',
  context: 'toplevel',
  object: 'a',
  user: 'app',
  client: 'id=1',
  nowMs: 1_000,
};

const args = (line: string): readonly Buffer[] => line.split(' ').map((arg) => Buffer.from(arg));

/** How often each key was refused, the last one first. */
function countsIn(log: AclLog, line = 'ACL LOG 1000'): readonly string[] {
  const text = encodeReply(log.answer(args(line), 2_500), 2).toString();
  const found = text.matchAll(/count\r\n:(\d+)[^]*?object\r\n\$\d+\r\n(\S+)/g);
  return [...found].map(([, count, object]) => `${object} ${count}`);
}

describe('the log of refusals', () => {
  it('counts what comes again within a minute, and puts it first', () => {
    const log = new AclLog();
    for (const object of ['a', 'b', 'a']) log.note({ ...REFUSED, object });
    expect(countsIn(log)).to.deep.equal(['a 2', 'b 1']);
    log.note({ ...REFUSED, nowMs: REFUSED.nowMs + 60_001 });
    expect(countsIn(log)).to.deep.equal(['a 1', 'a 2', 'b 1']);
  });

  it('keeps apart what differs in anything but the client', () => {
    const log = new AclLog();
    const others: readonly Partial<Refused>[] = [
      { user: 'b' },
      { context: 'multi' },
      { reason: 'auth' },
      { client: 'id=2' },
    ];
    for (const other of [{}, ...others]) log.note({ ...REFUSED, ...other });
    expect(countsIn(log)).to.deep.equal(['a 2', 'a 1', 'a 1', 'a 1']);
  });

  it('shows ten unless asked for another number, keeps 128, and is emptied by RESET', () => {
    const log = new AclLog();
    for (let count = 0; count < 200; count += 1) log.note({ ...REFUSED, object: `k${count}` });
    const lengths = ['ACL LOG', 'ACL LOG 3', 'ACL LOG -1', 'ACL LOG 1000'].map(
      (line) => countsIn(log, line).length,
    );
    expect(lengths).to.deep.equal([10, 3, 0, 128]);
    expect(countsIn(log, 'ACL LOG 1')).to.deep.equal(['k199 1']);
    log.answer(args('ACL LOG reset'), 0);
    expect(countsIn(log)).to.deep.equal([]);
  });
});
