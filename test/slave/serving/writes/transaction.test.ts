/** A transaction as one write: each command on what those before it left, and everything in one entry, or nothing. */
import { expect } from 'chai';

import { checkCommand } from '../../../../src/redis/commands/check.ts';
import type { Queued } from '../../../../src/redis/frontend/transactions/transaction.ts';
import { Failure, NO_LIST } from '../../../../src/common/reply.ts';
import { replyTooLarge } from '../../../../src/redis/keyspace/reply-size.ts';
import { runOn } from '../../../../src/redis/commands/run.ts';
import { WriteSet, type Write } from '../../../../src/redis/keyspace/write-set.ts';
import { noLibraries } from '../../../../src/redis/frontend/scripting/libraries.ts';
import { transactionOf } from '../../../../src/slave/serving/writes/transaction.ts';
import { argsOf, expectTalk, textOf } from '../../../redis/datatypes/model.ts';

const scripts = { libraries: noLibraries };

const queued = (line: string): Queued => {
  const args = argsOf(line);
  const checked = checkCommand(args);
  if (checked instanceof Failure) throw new Error(checked.text);
  return { ...checked, args };
};

function run(
  before: string,
  lines: readonly string[],
  isUnchanged = true,
): readonly [string, readonly string[]] {
  const model = expectTalk(before);
  const writeSet = new WriteSet(model);
  const reply = transactionOf(lines.map(queued), () => isUnchanged, scripts)([], writeSet);
  const told = writeSet.effects.map((effect) => `${effect.kind} ${effect.key}`);
  return [textOf(reply), told];
}

describe('a transaction', () => {
  it('has a time limit also for its changes of functions', () => {
    const writeSet = new WriteSet(expectTalk('SET a 1 → OK'));
    writeSet.limitTo(() => true);
    const transaction = transactionOf([queued('FUNCTION FLUSH')], () => true, scripts);
    expect(() => transaction([], writeSet)).to.throw('--script-time-limit');
  });

  it('sees what it has done so far, and leaves the last of it', () => {
    expect(
      run('SET a 1 → OK', ['INCR a', 'APPEND a x', 'GET a', 'SET b 1', 'DEL b', 'EXISTS a b']),
    ).to.deep.equal(['[2 2 "2x" OK 1 1]', ['put a']]);
  });

  it('goes on behind a command that fails, as in Redis', () => {
    expect(run('SET a text → OK', ['INCR a', 'SET b 1'])).to.deep.equal([
      '[ERR value is not an integer or out of range OK]',
      ['put b'],
    ]);
  });

  it('is refused as a whole if one of its commands meets a limit', () => {
    const writeSet = new WriteSet(expectTalk('SET a 1 → OK'));
    const write = transactionOf(
      ['DEL a', 'SADD s x', 'SRANDMEMBER s -99999999'].map(queued),
      () => true,
      scripts,
    );
    expect(textOf(runOn(writeSet, { kind: 'write', write }, []))).to.match(/^LIMIT /);
    expect(writeSet.effects).to.deep.equal([]);
  });

  it('reads no further, and does nothing, when its reply is too large', () => {
    const writeSet = new WriteSet(expectTalk('SETRANGE a 16777215 x → 16777216'));
    const write = (gets: number): Write =>
      transactionOf([...Array<string>(gets).fill('GET a'), 'DEL a'].map(queued), () => true, scripts);
    expect(runOn(writeSet, { kind: 'write', write: write(33) }, [])).to.equal(replyTooLarge);
    expect(writeSet.effects).to.deep.equal([]);
    expect(runOn(writeSet, { kind: 'write', write: write(32) }, [])).to.have.length(33);
  });

  it('does nothing when a watched key has changed', () => {
    expect(run('SET a 1 → OK', ['SET b 1'], false)).to.deep.equal([textOf(NO_LIST), []]);
  });
});
