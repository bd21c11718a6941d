/** Who lets others finish, and who must not wait for them. */
import { readdirSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { FakeCoordination } from '../../support/fakes/fake-coordination.ts';
import { Spawned } from '../../support/processes/spawned.ts';

/** SCHED_BATCH of sched(7). */
const BATCH = '3';

/** Field 41 of stat(5). The second one ends with a parenthesis. */
const policyOf = (task: string): string | undefined =>
  readFileSync(`${task}/stat`, 'latin1').split(') ').at(-1)?.split(' ')[38];

describe('a slave beside others', () => {
  it('lets them finish before it serves clients, but not before a heartbeat', async function () {
    if (process.platform !== 'linux') this.skip();
    const coordination = await new FakeCoordination().open();
    const servers = ['--coordination', `127.0.0.1:${coordination.port}`];
    const slave = new Spawned('dist/slave/main.js', ['--id', 's1', '--storage', 'memory', ...servers]);
    try {
      // Heartbeats come in another interval than usual here, so their thread is started again.
      await slave.line('ready ');
      const tasks = `/proc/${slave.process.pid}/task`;
      const batched = readdirSync(tasks).filter((task) => policyOf(`${tasks}/${task}`) === BATCH);
      expect(batched).to.deep.equal([`${slave.process.pid}`]);
    } finally {
      slave.kill('SIGKILL');
      await slave.ended;
      await coordination.close();
    }
  });
});
