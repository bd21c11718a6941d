/** Tasks go on within the callback that they wait for, and no error gets lost. */
import { expect } from 'chai';

import { runTask, until } from '../../src/common/task.ts';

const fail = (): never => {
  throw new Error('broken');
};

describe('a task', () => {
  it('goes on at once with the first result of its wait, and ignores later ones', () => {
    const [resolvers, results] = [[], []];
    const wait = () => until((resolve) => resolvers.push(resolve));
    function* task() {
      return [yield* wait(), yield* wait()];
    }
    runTask(task(), fail, (result) => results.push(result));
    resolvers[0]('first');
    resolvers[0]('again');
    resolvers[1]('second');
    expect(results).to.deep.equal([['first', 'second']]);
  });

  it('gets the error of a wait that is rejected, or that cannot begin', () => {
    const messages = [];
    for (const wait of [(_, reject) => reject(new Error('rejected')), fail])
      runTask(until(wait), ({ message }) => messages.push(message));
    expect(messages).to.deep.equal(['rejected', 'broken']);
  });

  it('throws an error that nobody takes, also behind a wait that ends at once', () => {
    function* task() {
      yield* until((resolve) => resolve());
      fail();
    }
    expect(() => runTask(task())).to.throw('broken');
  });
});
