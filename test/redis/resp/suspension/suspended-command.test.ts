import { expect } from 'chai';

import {
  awaitsReplies,
  suspend,
  SuspendedCommand,
} from '../../../../src/redis/resp/suspension/suspended-command.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';

function connection() {
  const calls: string[] = [];
  return {
    calls,
    pending: 1,
    suspended: undefined,
    suspend: () => calls.push('suspend'),
    resume: () => calls.push('resume'),
  };
}

describe('a suspended command', () => {
  it('leaves its connection alone if it ends before it is suspended', () => {
    const client = connection();
    const command = new SuspendedCommand(client);
    command.resume();
    command.suspend();
    expect([client.calls, client.suspended]).to.deep.equal([[], undefined]);
  });

  it('does not release a later command', () => {
    const client = connection();
    const first = suspend(client);
    first.resume();
    const second = suspend(client);
    first.resume();
    expect(client.calls).to.deep.equal(['suspend', 'resume', 'suspend']);
    expect(client.suspended).to.equal(second);
  });

  it('meets its deadline only while it waits for a connected client', () => {
    const clock = new HandClock();
    const heard: string[] = [];
    const [resumed, closed] = ['resumed', 'closed', 'waiting'].map((name) => {
      const command = suspend(connection(), (why) => heard.push(`${name}: ${why}`));
      command.expireAfter(clock, 100);
      return command;
    });
    resumed.resume();
    closed.interrupt('closed');
    clock.advance(100);
    expect(heard).to.deep.equal(['closed: closed', 'waiting: deadline']);
  });

  it('passes an interruption on to the EXEC that it is part of', () => {
    const client = connection();
    const exec = suspend(client);
    const queued = suspend(client);
    client.suspended.interrupt('closed');
    queued.resume();
    expect([queued.isClosed, exec.isClosed, client.suspended === exec]).to.deep.equal([true, true, true]);
  });

  it('resumes when the replies that it awaits have come, and not at another event', () => {
    const client = connection();
    expect(awaitsReplies(client)).to.equal(true);
    client.suspended.interrupt('user-changed');
    expect(client.calls).to.deep.equal(['suspend']);
    client.suspended.interrupt('drained');
    expect(client.calls).to.deep.equal(['suspend', 'resume']);
  });
});
