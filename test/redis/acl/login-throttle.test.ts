/** How long whoever guesses passwords has to wait. */
import { expect } from 'chai';

import { type Guess, LoginThrottle } from '../../../src/redis/acl/login-throttle.ts';
import { passwords } from '../../../src/redis/acl/io/passwords.ts';

const FAR = '10.0.0.1';

const rules: Guess['rules'] = { isOn: true, passwords: [passwords.hash('right')] };
const guessOf = (password: string | number, name = 'app'): Guess => ({
  name,
  hash: passwords.hash(`${password}`),
  rules,
});

describe('after wrong passwords', () => {
  let throttle: LoginThrottle;
  let guesses = 0;
  const fail = (times: number, host = FAR): void => {
    for (let time = 0; time < times; time += 1) throttle.noteFailure(host, guessOf((guesses += 1)), 1_000);
  };

  beforeEach(() => {
    throttle = new LoginThrottle(passwords.hash, 'salt');
  });

  it('a machine has to wait from the fifth on, longer each time, and sixteen seconds at most', () => {
    fail(4);
    expect(throttle.waitMsOf(FAR, 1_000)).to.equal(0);
    fail(1);
    expect(throttle.waitMsOf(FAR, 1_000)).to.equal(1_000);
    fail(2);
    expect(throttle.waitMsOf(FAR, 1_000)).to.equal(3_000);
    fail(100);
    expect(throttle.waitMsOf(FAR, 1_000)).to.equal(16_000);
  });

  it('others do not wait, and this machine itself never does', () => {
    fail(9);
    fail(9, '127.0.0.1');
    expect([throttle.waitMsOf('10.0.0.2', 1_000), throttle.waitMsOf('127.0.0.1', 1_000)]).to.deep.equal([
      0, 0,
    ]);
  });

  it('the wait passes, and after a quiet minute all is forgotten', () => {
    fail(7);
    expect([throttle.waitMsOf(FAR, 3_000), throttle.waitMsOf(FAR, 4_000)]).to.deep.equal([1_000, 0]);
    throttle.noteFailure(FAR, guessOf('a minute later'), 62_000);
    expect(throttle.waitMsOf(FAR, 62_000)).to.equal(0);
  });

  it('nobody waits longer because the clock was ahead for some time', () => {
    fail(100);
    expect(throttle.waitMsOf(FAR, 500)).to.equal(16_000);
    expect(throttle.waitMsOf(FAR, -3_600_000)).to.equal(0);
  });
});

describe('a wrong password that is tried again', () => {
  let throttle: LoginThrottle;
  const failAt = (nowMs: number, guess: Guess): void => throttle.noteFailure(FAR, guess, nowMs);

  beforeEach(() => {
    throttle = new LoginThrottle(passwords.hash, 'salt');
  });

  it('makes nobody wait, however often, also when a thousand programs have one each', () => {
    for (let ms = 0; ms < 3_600_000; ms += 500) {
      failAt(ms, guessOf('old'));
      expect(throttle.waitMsOf(FAR, ms)).to.equal(0);
    }
    for (let round = 0; round < 3; round += 1)
      for (let program = 0; program < 1_000; program += 1)
        failAt(round * 16_000, guessOf('old', `p${program}`));
    expect(throttle.waitMsOf(FAR, 32_000)).to.equal(0);
  });

  it('does not give a guesser more time, and he waits as long before he repeats one as before a new one', () => {
    for (let guess = 0; guess < 20; guess += 1) {
      failAt(0, guessOf(guess));
      failAt(0, guessOf(0));
    }
    failAt(9_000, guessOf(0));
    expect(throttle.waitMsOf(FAR, 10_000)).to.equal(6_000);
  });

  it('is a new guess for another user, and after the user has got another password or was turned on', () => {
    const changes: readonly Partial<Guess>[] = [
      {},
      { name: 'b' },
      { rules: { isOn: false, passwords: [] } },
      { rules: { isOn: true, passwords: [] } },
      { rules: { isOn: true, passwords: [passwords.hash('other')] } },
    ];
    for (const change of changes) failAt(0, { ...guessOf('old'), ...change });
    expect(throttle.waitMsOf(FAR, 0)).to.equal(1_000);
  });
});
