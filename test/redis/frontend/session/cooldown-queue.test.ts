/** Who goes on when a server has rested. */
import { expect } from 'chai';

import { Cooldown } from '../../../../src/redis/frontend/scripting/cooldown.ts';
import { PORTION, CooldownQueue } from '../../../../src/redis/frontend/session/cooldown-queue.ts';
import { after } from '../../../../src/common/time.ts';
import { requestOf } from '../../../support/fakes/dispatcher-client.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';

describe('thousands of clients with scripts', () => {
  let clock: HandClock;
  let cooldown: Cooldown;
  let queue: CooldownQueue;
  /** The commands that have run, in their order. */
  let done: string[];
  let turn: (() => void)[];

  /** A client with one command, which takes so long. */
  function send(line: string, ms: number): void {
    const client = { suspend: () => undefined, resume: () => void turn.push(attempt) };
    function attempt(): void {
      // Looking at a command takes time too, so a cooldown can end before the sockets are read again.
      clock.time = after(clock.time, 0.05);
      if (queue.holds(client, requestOf(line))) return;
      const began = cooldown.begin();
      clock.time = after(clock.time, ms);
      cooldown.end(began);
      done.push(line);
    }
    attempt();
  }

  /** Returns how many commands have run in each turn. */
  function finish(): readonly number[] {
    const counts: number[] = [];
    for (let timer = clock.timers.shift(); timer !== undefined; timer = clock.timers.shift()) {
      const before = done.length;
      if (timer.at > clock.time) clock.time = timer.at;
      timer.then();
      for (const attempt of turn.splice(0)) attempt();
      counts.push(done.length - before);
    }
    return counts;
  }

  beforeEach(() => {
    clock = new HandClock();
    cooldown = new Cooldown(() => clock.now());
    queue = new CooldownQueue(cooldown, clock);
    [done, turn] = [[], []];
  });

  it('delay another command by a portion, and all have their turn', () => {
    for (let count = 0; count < 2_000; count += 1) send(`EVAL slow${count} 0`, 1);
    send('HGETALL bystander', 0);
    expect(Math.max(...finish())).to.be.at.most(2 * PORTION);
    expect(done.indexOf('HGETALL bystander')).to.be.below(4 * PORTION);
    expect(new Set(done).size).to.equal(2_001);
  });

  it('are through in a few turns if the scripts are quick', () => {
    send('EVAL slow 0', 50);
    for (let count = 0; count < 2_000; count += 1) send('EVAL quick 0', 0);
    expect(finish().length).to.be.below(10);
    expect(done).to.have.length(2_001);
  });
});
