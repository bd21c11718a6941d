/** A slave reports the commands of clients that cache. */
import { expect } from 'chai';

import { markOf } from '../../../../src/common/mark.ts';
import { instant } from '../../../../src/common/time.ts';
import { Lookups } from '../../../../src/redis/keyspace/lookups.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { notificationsOf } from '../../../../src/slave/serving/notifications/command-notifications.ts';
import { argsOf, Model } from '../../../redis/datatypes/model.ts';

function eventsOfPop({
  isBlocked,
  isUpgraded,
}: Readonly<Record<'isBlocked' | 'isUpgraded', boolean>>): readonly string[] {
  const mark = markOf({ server: 'a', client: 1, number: 1, isTracked: false });
  const writeSet = new WriteSet(Object.assign(new Model(), { supports: () => isUpgraded }));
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
  it('says that its client waits only once all gateways know that event', () => {
    expect(eventsOfPop({ isBlocked: true, isUpgraded: true })).to.deep.equal(['waits']);
    expect(eventsOfPop({ isBlocked: true, isUpgraded: false })).to.deep.equal([]);
  });

  it('says that it has run, also during an upgrade', () => {
    expect(eventsOfPop({ isBlocked: false, isUpgraded: false })).to.deep.equal(['ran']);
  });
});
