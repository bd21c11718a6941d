/** Programs that take the processors for a test leave none of themselves behind, however that test ends. */
import { expect } from 'chai';

import { Hogs } from '../../../support/processes/hogs.ts';
import { until } from '../../../support/processes/program.ts';
import { Spawned } from '../../../support/processes/spawned.ts';

const isGroupThere = (leader: number): boolean => {
  try {
    process.kill(-leader, 0);
    return true;
  } catch {
    return false;
  }
};

describe('hogs', () => {
  for (const kind of ['programs', 'loops'] as const)
    it(`are gone when they are stopped: ${kind}`, async () => {
      const hogs = new Hogs(kind, 3);
      expect(hogs.pids.filter(isGroupThere)).to.have.length(3);
      await hogs.stop();
      await until('gone', () => !hogs.pids.some(isGroupThere));
    });

  it('are gone when the process that started them is killed', async () => {
    const starter = new Spawned('test/support/processes/hog-starter.ts');
    const pids = (await starter.line('started ')).split(' ').slice(1).map(Number);
    expect(pids.filter(isGroupThere)).to.have.length(3);
    starter.kill('SIGKILL');
    await until('gone', () => !pids.some(isGroupThere));
  });
});
