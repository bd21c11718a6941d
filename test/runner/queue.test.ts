import { expect } from 'chai';

import type { Job } from './jobs.ts';
import { runQueue } from './queue.ts';

const job = (name: string, seconds: number, isAlone = false): Job => ({ name, files: [], seconds, isAlone });

/** The names of the jobs that run after each start. Jobs end in the order in which they began. */
async function companiesOf(jobs: readonly Job[], width: number): Promise<string> {
  const running = new Set<string>();
  const companies: string[] = [];
  let last = Promise.resolve();
  await runQueue(jobs, width, ({ name }) => {
    companies.push([...running.add(name)].join(''));
    return (last = last.then(() => new Promise(setImmediate)).then(() => void running.delete(name)));
  });
  return companies.join(' ');
}

describe('the queue of tests', () => {
  it('runs as many jobs as it is allowed, the longest first', async () => {
    const jobs = [job('c', 1), job('a', 3), job('b', 2)];
    expect([await companiesOf(jobs, 1), await companiesOf(jobs, 2)]).to.deep.equal(['a b c', 'a ab bc']);
  });

  it('runs nothing beside a job that must be alone', async () => {
    expect(await companiesOf([job('x', 9, true), job('y', 9, true), job('a', 1)], 3)).to.equal('a x y');
  });
});
