import { expect } from 'chai';

import type { Job } from './jobs.ts';
import { runQueue } from './queue.ts';

function job(name: string, seconds: number, load: number): Job {
  return { name, files: [], isAlone: false, seconds, processorSeconds: seconds * load };
}

/** The names of the jobs that run on two processors after each start. Jobs end in the order in which they began. */
async function companiesOf(jobs: readonly Job[], jobsMax = 8, cost = 1): Promise<readonly string[]> {
  const running = new Set<string>();
  const companies: string[] = [];
  let last = Promise.resolve();
  await runQueue(jobs, { processors: 2, jobsMax }, ({ name: own, processorSeconds }, isInBackground) => {
    const name = isInBackground ? `(${own})` : own;
    companies.push([...running.add(name)].join(''));
    last = last.then(() => new Promise(setImmediate)).then(() => void running.delete(name));
    return last.then(() => cost * processorSeconds);
  });
  return companies;
}

describe('the queue of tests', () => {
  const waiting = ['a', 'b', 'c', 'd', 'e'].map((name) => job(name, 10, 0.01));

  it('gives each processor one busy job, the longest first', async () => {
    expect(await companiesOf([job('c', 1, 1), job('a', 3, 1), job('b', 2, 1)])).to.deep.equal([
      'a',
      'ab',
      'bc',
    ]);
  });

  it('runs more jobs at once if they mostly wait, but leaves a reserve', async () => {
    expect(await companiesOf(waiting)).to.deep.equal(['a', 'ab', 'abc', 'abcd', 'bcde']);
  });

  it('runs more jobs at once on a machine that turns out to be faster than the table, and fewer on a slower one', async () => {
    const jobsAt = (load: number): readonly Job[] => waiting.map(({ name }) => job(name, 1_000, load));
    expect(await companiesOf(jobsAt(0.9), 8, 1)).to.deep.equal(['a', 'ab', 'bc', 'cd', 'de']);
    expect(await companiesOf(jobsAt(0.9), 8, 0.1)).to.deep.equal(['a', 'ab', 'bc', 'bcd', 'cde']);
    expect(await companiesOf(jobsAt(0.4), 8, 2)).to.deep.equal(['a', 'ab', 'abc', 'cd', 'de']);
  });

  it('runs one computing job in the background, but not beside a job that must be alone', async () => {
    const simulations = ['s', 't'].map((name) => ({ ...job(name, 99, 1), mayYield: true }));
    const jobs = [...simulations, { ...job('x', 1, 1), isAlone: true }, job('a', 2, 1), job('b', 1, 1)];
    expect(await companiesOf(jobs)).to.deep.equal(['a', 'ab', 'ab(s)', 'b(s)t', 'x']);
    expect(await companiesOf(jobs.slice(1))).to.deep.equal(['a', 'ab', 'ab(t)', 'x']);
    expect(await companiesOf(jobs, 1)).to.deep.equal(['a', 'b', 's', 't', 'x']);
  });

  it('runs no more jobs than it is allowed', async () => {
    expect(await companiesOf(waiting, 1)).to.deep.equal(['a', 'b', 'c', 'd', 'e']);
  });

  it('runs nothing beside a job that must be alone', async () => {
    const alone = ['x', 'y'].map((name) => ({ ...job(name, 99, 0), isAlone: true }));
    expect(await companiesOf([...alone, job('a', 1, 0)])).to.deep.equal(['a', 'x', 'y']);
  });
});
