import { expect } from 'chai';

import { moveError } from '../../../src/transfer/move-error.ts';
import { cutOver } from '../../../src/transfer/move/cut-over.ts';
import type { MovePlan } from '../../../src/transfer/move/plan.ts';
import type { MoveProgress } from '../../../src/transfer/move/progress.ts';

const STEPS = ['prepare', 'raise', 'finish', 'differences', 'verify', 'commit'] as const;
type Step = (typeof STEPS)[number];

interface Scene {
  readonly instead?: Partial<Record<Step, (stop: AbortController) => Promise<readonly string[]>>>;
  readonly progressAt?: (nowMs: number) => Partial<MoveProgress>;
  readonly areWritersStopped?: boolean;
}

const never = (): Promise<never> => new Promise(() => undefined);

/** The steps that were taken, and at last the error. Time passes only when all else waits. */
async function stepsOf({
  instead = {},
  progressAt = () => ({}),
  areWritersStopped = false,
}: Scene): Promise<readonly string[]> {
  const [taken, stop] = [[] as string[], new AbortController()];
  let nowMs = 0;
  const step = (name: Step) => (): Promise<never> => {
    taken.push(name);
    return (instead[name]?.(stop) ?? Promise.resolve([])) as Promise<never>; // Only `differences` has a result.
  };
  const plan: MovePlan = {
    mover: {
      get progress(): MoveProgress {
        return { phase: 'following', keys: 0, keysInAll: 0, lagMs: 0, ...progressAt(nowMs) };
      },
      run: never,
      catchUp: never,
      finish: step('finish'),
    },
    fence: {
      prepare: step('prepare'),
      raise: step('raise'),
      verify: step('verify'),
      lift: () => Promise.resolve(void taken.push('lift')),
    },
    differences: step('differences'),
    commit: step('commit'),
  };
  const sleep = (ms: number): Promise<void> =>
    new Promise((wake) => setImmediate(() => wake(void (nowMs += ms))));
  const deps = { world: { monotonicMs: () => nowMs, sleep }, say: () => undefined, signal: stop.signal };
  await cutOver(plan, { kind: 'cut-over', areWritersStopped, pauseMs: 3_000 }, deps).catch(
    ({ message }: Error) => taken.push(message),
  );
  return taken;
}

describe('a cut-over', () => {
  it('leaves the fence up once it has committed', async () => {
    expect(await stepsOf({})).to.deep.equal(STEPS);
  });

  it('lifts the fence whichever step fails', async () => {
    for (const [index, name] of STEPS.entries()) {
      const steps = await stepsOf({ instead: { [name]: () => Promise.reject(moveError('no')) } });
      expect(steps).to.deep.equal([...STEPS.slice(0, index + 1), 'lift', 'no']);
    }
  });

  it('is undone if the sides differ', async () => {
    const steps = await stepsOf({ instead: { differences: () => Promise.resolve(['a', 'b', 'c']) } });
    expect(steps.slice(-3)).to.deep.equal(['verify', 'lift', 'the two sides differ: a, and 2 more']);
  });

  it('is undone when a step outlasts the pause', async () => {
    for (const name of ['raise', 'finish', 'differences', 'verify']) {
      const steps = await stepsOf({ instead: { [name]: never } });
      expect(steps.slice(-3).join()).to.match(
        new RegExp(`^${name},lift,it would hold writers for more than 3.0 s`),
      );
    }
  });

  it('is undone by an interrupt, except during the commit', async () => {
    const interrupt = (stop: AbortController): Promise<[]> => (stop.abort(), Promise.resolve([]));
    expect((await stepsOf({ instead: { prepare: interrupt } })).slice(0, 2)).to.deep.equal([
      'prepare',
      'lift',
    ]);
    expect(await stepsOf({ instead: { verify: interrupt } }))
      .to.include('lift')
      .and.not.include('commit');
    expect(await stepsOf({ instead: { commit: interrupt } })).to.deep.equal(STEPS);
  });

  it('waits for as long as the lag shrinks, and holds nobody if it does not', async () => {
    expect(await stepsOf({ progressAt: (nowMs) => ({ lagMs: 70_000 - nowMs }) })).to.deep.equal(STEPS);
    expect(await stepsOf({ progressAt: () => ({ lagMs: 2_000 }) })).to.deep.equal([
      'the move does not catch up (following  lag 2.0 s)',
    ]);
  });

  it('copies all keys only if the operator has stopped the writers', async () => {
    const progressAt = () => ({ phase: 'waiting', lagMs: undefined }) as const;
    expect((await stepsOf({ progressAt })).join()).to.match(/^all keys .* --writers-stopped$/);
    expect(await stepsOf({ progressAt, areWritersStopped: true })).to.deep.equal(STEPS);
  });
});
