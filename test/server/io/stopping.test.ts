/** In which order the parts of a machine stop. */
import { expect } from 'chai';

import { stopMachine } from '../../../src/server/io/stopping.ts';

interface Scene {
  /** The replies, one after the other, to whether a majority would be left. The last one stays. */
  readonly majority: readonly boolean[];
  readonly isReleased?: boolean;
  readonly boundMs?: number;
}

async function stepsOf({
  majority,
  isReleased = false,
  boundMs = 60_000,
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
  await stopMachine({ coordination, slave, boundMs, log: { warn: () => steps.push('warns') } }, 'SIGTERM');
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
    expect(await stepsOf({ majority: [true, true, false] })).to.deep.equal(['asks', ...frozenFirst]);
  });

  it('does the same when the time is over, and says so', async () => {
    expect(await stepsOf({ majority: [true], boundMs: 1 })).to.deep.equal(['asks', 'warns', ...frozenFirst]);
  });
});
