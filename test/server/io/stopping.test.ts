/** In which order the parts of a machine stop. */
import { expect } from 'chai';

import { stopMachine } from '../../../src/server/io/stopping.ts';

interface Scene {
  /** The replies, one after the other, to whether a majority would be left. The last one stays. */
  readonly majority: readonly boolean[];
  readonly isReleased?: boolean;
  readonly boundMs?: number;
  readonly isDumpOwed?: boolean;
}

async function stepsOf({
  majority,
  isReleased = false,
  boundMs = 60_000,
  isDumpOwed = false,
}: Scene): Promise<readonly string[]> {
  const steps: string[] = [];
  const replies = [...majority];
  const step = (name: string) => async (): Promise<void> => {
    await Promise.resolve();
    steps.push(name);
  };
  const slave = {
    hasSteppedDown: false,
    stepDown: () => {
      steps.push('asks');
      slave.hasSteppedDown = isReleased;
    },
    dismissClients: step('clients'),
    close: step('slave'),
  };
  const coordination = {
    isDispensable: () => Promise.resolve((replies.length > 1 ? replies.shift() : replies[0]) === true),
    stop: step('coordination'),
  };
  const saves = {
    beforeStop: () => Promise.resolve(!isDumpOwed),
    afterStop: () => Promise.resolve(isDumpOwed ? void steps.push('dump') : undefined),
  };
  const log = { warn: () => steps.push('warns') };
  await stopMachine({ coordination, slave, boundMs, log, saves, untimed: (work) => work }, 'SIGTERM');
  return steps;
}

describe('a machine that stops', () => {
  const frozenFirst = ['clients', 'coordination', 'slave'];

  it('steps down first if the others can go on', async () => {
    const steps = await stepsOf({ majority: [true], isReleased: true });
    expect(steps).to.deep.equal(['asks', 'clients', 'slave', 'coordination']);
  });

  it('stops its coordination server first if no majority would be left, or it has no time', async () => {
    expect(await stepsOf({ majority: [false] })).to.deep.equal(frozenFirst);
    expect(await stepsOf({ majority: [true], boundMs: 0 })).to.deep.equal(frozenFirst);
  });

  it('does the same when another one stops meanwhile', async () => {
    expect(await stepsOf({ majority: [true, true, true, false] })).to.deep.equal(['asks', ...frozenFirst]);
    expect(await stepsOf({ majority: [true, false] })).to.deep.equal(frozenFirst);
  });

  it('does the same when the time is over, and says so', async () => {
    expect(await stepsOf({ majority: [true], boundMs: 1 })).to.deep.equal(['asks', 'warns', ...frozenFirst]);
  });

  it('stays a member if the cluster has not given its last dump, and reads that from its store', async () => {
    const steps = await stepsOf({ majority: [true], isReleased: true, isDumpOwed: true });
    expect(steps).to.deep.equal([...frozenFirst, 'dump']);
  });
});
