/** In which order the parts of a machine stop. */
import { expect } from 'chai';

import { stopMachine } from '../../../src/server/io/stopping.ts';

interface Scene {
  /** The replies, one after the other, to whether a majority would be left. The last one stays. */
  readonly majority: readonly boolean[];
  readonly isReleased?: boolean;
  readonly boundMs?: number;
  readonly isLastDue?: boolean;
  /** How often another machine is found to be writing its last dump. */
  readonly othersSaving?: number;
}

async function stepsOf({
  majority,
  isReleased = false,
  boundMs = 60_000,
  isLastDue = false,
  othersSaving = 0,
}: Scene): Promise<readonly string[]> {
  const steps: string[] = [];
  const replies = [...majority];
  let looks = 0;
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
    announceSaving: (isSaving: boolean) => (isLastDue ? step(`saving ${isSaving}`)() : Promise.resolve()),
    isOtherSaving: async () => {
      looks += 1;
      if (looks <= othersSaving) await step('stays')();
      return looks <= othersSaving;
    },
    stop: step('coordination'),
  };
  const saves = {
    isLastDue,
    beforeStop: isLastDue ? step('dump') : () => Promise.resolve(),
    afterStop: () => Promise.resolve(undefined),
  };
  const log = { info: () => undefined, warn: () => steps.push('warns') };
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
    expect(await stepsOf({ majority: [true, true, false] })).to.deep.equal(['asks', ...frozenFirst]);
  });

  it('does the same when the time is over, and says so', async () => {
    expect(await stepsOf({ majority: [true], boundMs: 1 })).to.deep.equal(['asks', 'warns', ...frozenFirst]);
  });

  it('steps down and closes its clients before its last dump', async () => {
    const steps = await stepsOf({ majority: [true], isReleased: true, isLastDue: true });
    expect(steps.join()).to.equal('saving true,asks,clients,dump,saving false,slave,coordination');
  });

  it('stays while another one writes its last dump', async () => {
    const steps = await stepsOf({ majority: [false], othersSaving: 3 });
    expect(steps.join()).to.equal('clients,stays,stays,stays,coordination,slave');
  });
});
