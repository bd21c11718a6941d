/** What an owner does so that no backup, move or archive has a part of a cross-partition transaction (Y9). */
import { expect } from 'chai';

import { partition } from '../../../../src/common/ids.ts';
import { Failure, OK, type Simple } from '../../../../src/common/reply.ts';
import type { Outcome } from '../../../../src/redis/keyspace/locks/steps.ts';
import { commitKeyOf, lockKeyOf } from '../../../../src/redis/keyspace/locks/records.ts';
import type { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { effectsOf } from '../../../../src/slave/log/entry.ts';
import { KeyClaims } from '../../../../src/slave/serving/cross-partition/claims.ts';
import { decideStep, lockStep } from '../../../../src/slave/serving/cross-partition/lock-steps.ts';
import { MessageBudget } from '../../../../src/slave/serving/cross-partition/message-budget.ts';
import { finishStep } from '../../../../src/slave/serving/cross-partition/settling-steps.ts';
import type { RunStep } from '../../../../src/slave/serving/cross-partition/trial.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { K1, K2 } from '../../../support/fakes/slave-bench.ts';

const ATTEMPT = 'g.1';

describe('a partition with cross-partition transactions', () => {
  let scene: ServingScene;
  let name: string;

  beforeEach(() => {
    scene = new ServingScene();
  });

  const say = (line: string): string => scene.say(line).join('|');
  const open = (): void => {
    name = say('PIAZZA SNAPSHOT OPEN 0 0123456789abcdef').replace(/^\$\d+ /, '');
  };
  /** Asks again if the slave had to begin something first. */
  const ask = (subcommand: string, ...rest: readonly string[]): string => {
    const line = ['PIAZZA SNAPSHOT', subcommand, 0, name, ...rest].join(' ');
    const reply = say(line);
    return reply === '+WAIT' ? say(line) : reply;
  };

  /** Runs a step whose commands set K1. Returns the kind of its outcome. */
  function run(evaluate: (step: RunStep, writeSet: WriteSet) => Outcome | Failure): string | undefined {
    const { bench } = scene;
    const step: RunStep = {
      state: bench.state,
      attempt: { name: ATTEMPT, transaction: ATTEMPT, host: partition(1), ttlMs: 1_000 },
      share: { partition: partition(0), commands: [], watches: [], wanted: [], copies: [] },
      transaction: (_, writeSet) => [writeSet.set(K1, Buffer.from('whole')) ?? OK],
      budget: new MessageBudget(Infinity),
      claims: new KeyClaims(),
    };
    let kind: string | undefined;
    const write = (_: unknown, writeSet: WriteSet): Simple => {
      const outcome = evaluate(step, writeSet);
      kind = outcome instanceof Failure ? outcome.text : outcome.kind;
      return OK;
    };
    const request = bench.request(`DEL ${K1}`, { keys: [], run: { kind: 'write', step: 'settles', write } });
    bench.feed({ kind: 'requests', requests: [{ ...request, ticket: -request.ticket }] });
    bench.persist();
    return kind;
  }

  const lock = () => run(lockStep);
  const decide = () => run((step, writeSet) => decideStep(step, { others: [partition(1)] }, writeSet));
  const finish = (isCommitted = true) =>
    run((_, writeSet) => finishStep({ name: ATTEMPT, isCommitted }, writeSet));

  for (const [role, commit] of Object.entries({ host: decide, other: () => [lock(), finish()] }))
    it(`is no longer read by itself after its first commit, even after a flush and a restart: ${role}`, () => {
      expect([lock(), finish(false)]).to.deep.equal(['ran', 'ok']);
      open();
      expect([ask('PARTICIPATED'), ask('READ', '0')]).to.deep.equal([':0', '*2 $-1 *0']);
      commit();
      expect([say('FLUSHALL'), say('DBSIZE')]).to.deep.equal(['+OK', ':0']);
      open();
      expect(ask('PARTICIPATED')).to.equal(':1');
      expect(ask('READ', '0')).to.include('now has transactions');
      expect(scene.bench.restart().replica.table.transactions?.hasParticipated).to.equal(true);
    });

  it('waits for earlier locks, and grants none until the release, while other writes go on', () => {
    lock();
    open();
    expect(ask('QUIESCE', '3000')).to.equal('+WAIT');
    finish();
    expect([ask('QUIESCE', '3000'), lock(), say(`SET ${K2} v`)]).to.deep.equal(['+QUIET', 'busy', '+OK']);
    expect([ask('CAPTURE'), lock()]).to.deep.equal(['+TAKEN', 'busy']);
    expect([ask('RELEASE'), lock(), ask('RELEASE')]).to.deep.equal(['+RELEASED', 'ran', '+RELEASED']);
    expect(ask('READ', '0')).to.include('whole');
  });

  it('captures a decision from after it was quiet', () => {
    open();
    expect([ask('QUIESCE', '3000'), decide()]).to.deep.equal(['+QUIET', 'decided']);
    expect([ask('CAPTURE'), ask('RELEASE')]).to.deep.equal(['+TAKEN', '+RELEASED']);
    expect(ask('READ', '0')).to.include('whole');
  });

  it('waits for an uncommitted lock, but not for one whose host is lost', () => {
    scene = new ServingScene('ab');
    lock();
    open();
    expect(ask('QUIESCE', '3000')).to.equal('+WAIT');
    open();
    expect(ask('QUIESCE', '3000', '1')).to.equal('+QUIET');
  });

  it('grants locks again when the time is over, and then confirms nothing', () => {
    open();
    expect([ask('QUIESCE', '100'), ask('CAPTURE')]).to.deep.equal(['+QUIET', '+TAKEN']);
    scene.bench.wait(100);
    expect([lock(), finish()]).to.deep.equal(['ran', 'ok']);
    expect(ask('RELEASE')).to.match(/^\+NO a resumed transactions/);
  });

  it('grants locks again when the snapshot is closed', () => {
    open();
    expect([ask('QUIESCE', '3000'), ask('CLOSE'), lock()]).to.deep.equal(['+QUIET', '+OK', 'ran']);
  });

  it('confirms nothing without its leases, or after a fence', () => {
    scene = new ServingScene('ab');
    open();
    expect([ask('QUIESCE', '3000'), ask('CAPTURE')]).to.deep.equal(['+QUIET', '+TAKEN']);
    scene.bench.replica.authorityUntil = scene.bench.state.host.now;
    expect(ask('RELEASE')).to.equal('+WAIT');
    scene.bench.fence(9);
    expect(ask('RELEASE')).to.equal('+NO a may not own partition 0 any more');
  });

  it('gives no exact snapshot with a lock', () => {
    lock();
    open();
    expect([ask('FILL'), ask('HOLD')]).to.deep.equal(['+FILLED', '+HELD']);
    expect(ask('TAKE')).to.equal('+NO a was in the middle of a transaction');
  });

  it("answers a move's empty batch only when its locks have ended", () => {
    lock();
    scene.bench.control({ kind: 'users', version: 1, lines: [], move: { id: 'm', stage: 'out' } });
    expect(say('PIAZZA APPLY m source 0 0 0')).to.equal('');
    finish();
    expect(scene.say()).to.deep.equal([':0']);
  });

  it('marks a FINISH in the log only if it commits', () => {
    const deleted = [false, true].map((isCommitted) => {
      lock();
      const { log } = scene.bench.replica;
      const { seq } = log.end;
      finish(isCommitted);
      return log
        .after(seq, Infinity)
        .flatMap(effectsOf)
        .filter(({ kind }) => kind === 'delete')
        .map(({ key }) => key);
    });
    expect(deleted).to.deep.equal([[lockKeyOf(ATTEMPT)], [commitKeyOf(ATTEMPT), lockKeyOf(ATTEMPT)]]);
  });
});
