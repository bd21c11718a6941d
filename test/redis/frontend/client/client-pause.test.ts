/** Who waits while clients are paused, and until when. */
import { expect } from 'chai';

import { ClientPause } from '../../../../src/redis/frontend/client/client-pause.ts';
import { commandOf } from '../../../../src/redis/commands/registry.ts';
import { invariant } from '../../../../src/common/invariant.ts';
import { OK } from '../../../../src/common/reply.ts';
import { interpreter } from '../../../support/fakes/dispatcher-options.ts';

describe('CLIENT PAUSE', () => {
  let now: number;
  let timers: { readonly at: number; readonly then: () => void }[];
  let pause: ClientPause;
  let freed: number;

  beforeEach(() => {
    now = 1_000;
    timers = [];
    freed = 0;
    pause = new ClientPause(
      { now: () => now, after: (ms, then) => timers.push({ at: now + ms, then }) },
      interpreter(),
    );
  });

  const client = { suspend: () => undefined, resume: () => (freed += 1) };

  const argsOf = (text: string): readonly Buffer[] => text.split(' ').map((arg) => Buffer.from(arg));

  /** Whether this has to wait. */
  const isHeld = (text: string): boolean => {
    const args = argsOf(text);
    const spec = args[0] && commandOf(args[0]);
    invariant(spec, `${text} is a command`);
    return pause.holds(client, spec, args, []);
  };

  const pass = (ms: number): void => {
    now += ms;
    for (const { then } of timers.filter(({ at }) => at <= now)) then();
    timers = timers.filter(({ at }) => at > now);
  };

  it('holds everything back but its own end', () => {
    expect(isHeld('GET a')).to.equal(false);
    expect(pause.pause(argsOf('CLIENT PAUSE 500'))).to.equal(OK);
    expect(['GET a', 'SET a 1', 'PING'].map(isHeld)).to.deep.equal([true, true, true]);
    expect(isHeld('CLIENT UNPAUSE')).to.equal(false);
    pass(499);
    expect(freed).to.equal(0);
    pass(1);
    expect(freed, 'each client once').to.equal(1);
    expect(isHeld('GET a')).to.equal(false);
  });

  it('or what others could see', () => {
    pause.pause(argsOf('CLIENT PAUSE 500 WRITE'));
    expect(['GET a', 'PING', 'SUBSCRIBE a', 'MULTI'].map(isHeld)).to.deep.equal([false, false, false, false]);
    expect(['SET a 1', 'FLUSHALL', 'EVAL x 0', 'PUBLISH a b'].map(isHeld)).to.deep.equal([
      true,
      true,
      true,
      true,
    ]);
    pause.unpause();
    expect(freed).to.equal(1);
    expect(isHeld('SET a 1')).to.equal(false);
  });

  it('is as long and as strict as the longest and the strictest', () => {
    pause.pause(argsOf('CLIENT PAUSE 500 ALL'));
    pause.pause(argsOf('CLIENT PAUSE 100 WRITE'));
    pass(100);
    expect(isHeld('GET a')).to.equal(true);
    pause.pause(argsOf('CLIENT PAUSE 1000 WRITE'));
    pass(400);
    expect(isHeld('GET a')).to.equal(true);
    pass(600);
    expect(isHeld('SET a 1')).to.equal(false);
  });

  it('lets a new client log in, so that it can end the pause', () => {
    pause.pause(argsOf('CLIENT PAUSE 500 ALL'));
    expect(['AUTH secret', 'HELLO 3', 'CLIENT UNPAUSE', 'PING'].filter((line) => isHeld(line))).to.deep.equal(
      ['PING'],
    );
  });

  it('ends although a timer fires a moment too early', () => {
    pause.pause(argsOf('CLIENT PAUSE 500'));
    isHeld('GET a');
    now += 499.5;
    for (const { then } of timers.splice(0)) then();
    expect(freed).to.equal(0);
    pass(1);
    expect(freed).to.equal(1);
  });

  it('closes a client that has hung up, before its command can run', () => {
    const calls: string[] = [];
    let polls = 0;
    const gone = {
      ...client,
      hasHungUp: () => (polls += 1) > 1,
      closeAfterReplies: () => calls.push('close'),
      resume: () => calls.push('resume'),
    };
    pause.pause(argsOf('CLIENT PAUSE 500'));
    pause.holds(gone, commandOf(Buffer.from('lpop')), argsOf('LPOP jobs'), []);
    pass(20);
    pause.unpause();
    expect(calls).to.deep.equal(['close', 'resume']);
  });

  it('forgets who has gone', () => {
    pause.pause(argsOf('CLIENT PAUSE 500'));
    isHeld('GET a');
    client.suspended.interrupt('closed');
    pause.unpause();
    expect(freed).to.equal(0);
  });
});
