/** The diagram of a run: what a process can have heard of, and that nobody hears of what comes later. */
import { expect } from 'chai';

import { planOf } from './plan.ts';
import { SpaceTime } from './space-time.ts';
import { attempt } from './trial.ts';

type Clock = Readonly<Record<string, number>>;

interface Event {
  readonly who: string;
  readonly clock: Clock;
  readonly text: string;
}

/** As ShiViz reads it: `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`. */
function eventsIn(lines: readonly string[]): readonly Event[] {
  return [...lines.join('\n').matchAll(/^(\S*) ({.*})\n(.*)$/gm)].map(
    ([, who = '', clock = '', text = '']) => ({
      who,
      text,
      clock: JSON.parse(clock) as Clock,
    }),
  );
}

describe('a space-time diagram', () => {
  it('counts the events of each process, and what others have told it', () => {
    const diagram = new SpaceTime({ from: 0, to: 100 });
    diagram.note('a', 'begins', 1);
    const arrives = diagram.sent('a', 'b', { kind: 'check', number: 1 } as never, 2);
    diagram.note('b', 'begins', 3);
    arrives?.();
    expect(eventsIn(diagram.lines).map(({ who, clock }) => [who, clock])).to.deep.equal([
      ['a', { a: 1 }],
      ['a', { a: 2 }],
      ['b', { b: 1 }],
      ['b', { a: 2, b: 2 }],
    ]);
  });

  it('draws a run without changing it', () => {
    const plan = planOf(7, {
      replication: 'raft',
      slaves: 3,
      partitions: 8,
      kinds: ['crash'],
      troubledMs: 2_000,
    });
    const diagram = new SpaceTime({ partition: 1, from: 3_000, to: 9_000 });
    const outcome = attempt(plan, diagram);
    expect(outcome).to.deep.equal(attempt(plan));
    const events = eventsIn(diagram.lines);
    expect(events.length).to.be.above(20);
    const last = new Map<string, number>();
    for (const { who, clock } of events) {
      expect(clock[who], 'each event of a process counts one').to.equal((last.get(who) ?? 0) + 1);
      for (const [other, count] of Object.entries(clock))
        if (other !== who)
          expect(count, 'nobody has heard of the future').to.be.at.most(last.get(other) ?? 0);
      last.set(who, clock[who] ?? 0);
    }
  });
});
