/** Which keys the owner deletes when the target of a MIGRATE has confirmed them. */
import { expect } from 'chai';

import { deleteStepOf, dumpStepOf } from '../../../../src/redis/commands/migrate/steps.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const KEYS = [Buffer.from('k')];

/** Dumps the key, lets something happen, and asks for its deletion. Returns that reply, and whether the key exists. */
function migrated(
  meanwhile: (payload: Buffer) => readonly (string | Buffer)[],
  isDumpedAgain = false,
): readonly string[] {
  const owner = new SlaveDispatcher();
  const ask = (args: readonly (string | Buffer)[]): string =>
    [...owner.client.sayArgs(args.map((arg) => Buffer.from(arg))), ...owner.say()].join();
  ask(['SET', 'k', 'value']);
  const [, payload = '', fingerprint = ''] =
    /^\*1 \*3 :0 \$\d+ (.+) \$29 (.{29})$/s.exec(ask(dumpStepOf('redis', KEYS))) ?? [];
  expect(ask(meanwhile(Buffer.from(payload, 'latin1')))).to.equal('+OK');
  if (isDumpedAgain) ask(dumpStepOf('redis', KEYS));
  return [ask(deleteStepOf('redis', KEYS, [Buffer.from(fingerprint, 'latin1')])), ask(['EXISTS', 'k'])];
}

describe('the first step of a MIGRATE', () => {
  it('refuses a vector set of which Redis would not find all members', () => {
    const owner = new SlaveDispatcher();
    const dumped = (): string => [...owner.client.sayArgs(dumpStepOf('redis', KEYS)), ...owner.say()].join();
    owner.say(...['a', 'b', 'c'].map((name) => `VADD k VALUES 2 1 1 ${name}`));
    expect(dumped()).to.match(/^\*1 \*3 :0 /);
    owner.say(...Array.from({ length: 8_190 }, (_, n) => `VADD k VALUES 2 1 ${n} m${n}`));
    expect(dumped()).to.match(/^-LIMIT MIGRATE takes vector sets of at most 8192 members/);
  });
});

describe('the last step of a MIGRATE', () => {
  it('deletes a key that is as it was sent', () => {
    expect(migrated((payload) => ['RESTORE', 'other', '0', payload])).to.deep.equal(['*1 :0', ':0']);
  });

  it('leaves a key that has another value', () => {
    expect(migrated(() => ['SET', 'k', 'new'])).to.deep.equal(['*1 :1', ':1']);
  });

  it('leaves a key that has come back with the same value', () => {
    expect(migrated((payload) => ['RESTORE', 'k', '0', payload, 'REPLACE'])).to.deep.equal(['*1 :2', ':1']);
  });

  it('leaves such a key also if another MIGRATE has dumped it since', () => {
    expect(migrated((payload) => ['RESTORE', 'k', '0', payload, 'REPLACE'], true)).to.deep.equal([
      '*1 :2',
      ':1',
    ]);
  });

  it('deletes a key that another MIGRATE has only dumped', () => {
    expect(migrated(() => ['SET', 'other', '1'], true)).to.deep.equal(['*1 :0', ':0']);
  });

  it('does not take the expiry of a field for a write, after which the target would be overwritten', () => {
    const owner = new SlaveDispatcher();
    const ask = (args: readonly Buffer[]): string => [...owner.client.sayArgs(args), ...owner.say()].join();
    owner.say('HSET k a 1 f 2', 'HPEXPIRE k 5 FIELDS 1 f');
    const fingerprint = Buffer.from(ask(dumpStepOf('redis', KEYS)).slice(-29), 'latin1');
    owner.bench.wait(10);
    expect(ask(deleteStepOf('redis', KEYS, [fingerprint]))).to.equal('*1 :2');
  });

  it('is refused without a fingerprint for each key', () => {
    const owner = new SlaveDispatcher();
    const heard = owner.client.sayArgs(deleteStepOf('redis', KEYS, [Buffer.from('short')]));
    expect([...heard, ...owner.say()]).to.deep.equal(['-ERR syntax error']);
  });
});
