import { expect } from 'chai';

import { Runner } from '../../src/common/runner.ts';
import { type Instant, instant } from '../../src/common/time.ts';
import { HandClock } from '../support/fakes/hand-clock.ts';

type Input =
  | { readonly kind: 'say'; readonly words: readonly string[]; readonly now: Instant }
  | { readonly kind: 'tick'; readonly now: Instant };

interface Effect {
  readonly kind: 'spoken';
  readonly word: string;
}

interface State {
  wakeAt: Instant | undefined;
  readonly steps: string[];
}

/** Says each word of an input as an effect of its own, and notes what it was given. */
const parrot = {
  step(state: State, input: Input): readonly Effect[] {
    state.steps.push(`${input.kind} at ${input.now}`);
    if (input.kind === 'tick') state.wakeAt = undefined;
    return input.kind === 'say' ? input.words.map((word) => ({ kind: 'spoken', word })) : [];
  },
  wakeAt: (state: State) => state.wakeAt,
};

function runnerOf(spoken: (word: string, runner: Runner<State, Input, Effect>) => void) {
  const clock = new HandClock();
  const state: State = { wakeAt: undefined, steps: [] };
  const runner: Runner<State, Input, Effect> = new Runner(parrot, {
    state,
    clock,
    perform: { spoken: ({ word }) => spoken(word, runner) },
  });
  return { clock, state, runner };
}

describe('a runner', () => {
  it('reads both clocks anew if the process has stalled between them', () => {
    const clock = new HandClock();
    const stalls = [10_000];
    clock.wall = () => {
      clock.advance(stalls.pop() ?? 0);
      return clock.now();
    };
    const leads = [];
    const step = (_, { now, wall }) => (leads.push(wall - now), []);
    new Runner({ step, wakeAt: () => undefined }, { state: {}, clock, perform: {} }).feed({ kind: 'say' });
    expect(leads).to.deep.equal([0]);
  });

  it('performs all effects of a step before it takes what they bring about', () => {
    const told: string[] = [];
    const { runner, state } = runnerOf((word, self) => {
      told.push(word);
      if (word === 'ping') self.feed({ kind: 'say', words: ['pong'] });
    });
    runner.feed({ kind: 'say', words: ['ping', 'and', 'then'] });
    expect(told).to.deep.equal(['ping', 'and', 'then', 'pong']);
    expect(state.steps).to.have.length(2);
  });

  it('holds back the effects behind one that is not done, and every later step', () => {
    const told: string[] = [];
    let goOn = (): void => undefined;
    const { runner } = runnerOf((word, self) => {
      told.push(word);
      if (word === 'wait') goOn = self.hold();
    });
    runner.feed({ kind: 'say', words: ['wait', 'second'] });
    runner.feed({ kind: 'say', words: ['third'] });
    expect(told).to.deep.equal(['wait']);
    goOn();
    expect(told).to.deep.equal(['wait', 'second', 'third']);
  });

  it('does nothing more once it is stopped, not even the rest of a step', () => {
    const told: string[] = [];
    const { runner, clock, state } = runnerOf((word, self) => {
      told.push(word);
      if (word === 'stop') self.stop();
    });
    state.wakeAt = instant(10);
    runner.start();
    runner.feed({ kind: 'say', words: ['stop', 'lost'] });
    runner.feed({ kind: 'say', words: ['lost, too'] });
    expect(told).to.deep.equal(['stop']);
    expect(clock.timers).to.deep.equal([]);
  });

  it('ticks when the machine wants it, with one timer that only moves forward in time when it has gone off', () => {
    const { runner, clock, state } = runnerOf(() => undefined);
    state.wakeAt = instant(50);
    runner.start();
    state.wakeAt = instant(20);
    runner.feed({ kind: 'say', words: [] });
    state.wakeAt = instant(90);
    runner.feed({ kind: 'say', words: [] });
    expect(clock.timers.map(({ at }) => at)).to.deep.equal([20]);
    clock.ring();
    expect(state.steps.at(-1)).to.equal('tick at 20');
    expect(clock.timers).to.deep.equal([]);
  });
});
