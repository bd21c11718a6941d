/** What writes add to `rdb_changes_since_last_save`. The figures are those of Valkey 9.1. */
import { expect } from 'chai';

import { ChangeCount } from '../../../../src/redis/frontend/saving/change-count.ts';
import { knownDataOf } from '../../../../src/slave/serving/backup/known-data.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

describe('the count of changes', () => {
  function changesBy(blocking: string | undefined, ...lines: readonly string[]): number {
    const dispatcher = new SlaveDispatcher();
    const count = new ChangeCount();
    if (blocking !== undefined)
      new DispatcherClient(dispatcher.commands.dispatcher, { id: 99 }).say(blocking);
    dispatcher.say('PING');
    const before = count.of(knownDataOf(dispatcher.bench.state));
    dispatcher.say(...lines);
    return count.of(knownDataOf(dispatcher.bench.state)) - before;
  }

  it('has each write of a pipeline to one key', () => {
    expect(changesBy(undefined, 'INCR a', 'INCR a', 'INCR a', 'DEL none')).to.equal(3);
  });

  for (const blocking of ['BLPOP a 0', 'BLMOVE a b LEFT LEFT 0'])
    it(`has a push, and the ${blocking} that it serves`, () => {
      expect(changesBy(blocking, 'LPUSH a x')).to.equal(2);
    });
});
