/** A slave reports the commands of clients that cache. */
import { expect } from 'chai';

import { markOf } from '../../../../src/common/mark.ts';
import { instant } from '../../../../src/common/time.ts';
import { Lookups } from '../../../../src/redis/keyspace/lookups.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { notificationsOf } from '../../../../src/slave/serving/notifications/command-notifications.ts';
import { argsOf, Model } from '../../../redis/datatypes/model.ts';

function eventsOfPop({ isBlocked }: { readonly isBlocked: boolean }): readonly string[] {
  const mark = markOf({ server: 'a', client: 1, number: 1, isTracked: false });
  const writeSet = new WriteSet(new Model());
  writeSet.lookups = new Lookups({
    interest: { mark, isTracked: false, wantsMisses: false, wantsNew: false },
    uses: undefined,
    now: instant(0),
    isNoTouch: false,
    isLfu: false,
    areFollowersRead: false,
  });
  writeSet.lookups.isBlocked = isBlocked;
  return notificationsOf(writeSet, argsOf('BLPOP k 0'), []).flatMap(({ events }) => events);
}

describe('the report of a marked command', () => {
  it('says that its client waits', () => {
    expect(eventsOfPop({ isBlocked: true })).to.deep.equal(['waits']);
  });

  it('says that it has run', () => {
    expect(eventsOfPop({ isBlocked: false })).to.deep.equal(['ran']);
  });
});
