import { expect } from 'chai';

import { RunningCommands } from '../../../src/redis/acl/running-commands.ts';
import { usersFrom } from '../../../src/redis/acl/users.ts';

const APP = 'user app on nopass ~* +@all';

describe('a command that runs to its end', () => {
  for (const [change, lines, isAwaited] of [
    ['is deleted', [], true],
    ['loses a right', [`${APP} -keys`], true],
    ['gets a password', [`${APP} #${'a'.repeat(64)}`], false],
    ['stays as it is', [APP, 'user other on'], false],
  ] as const)
    it(`${isAwaited ? 'delays' : 'does not delay'} confirmations if its user ${change}`, () => {
      let users = usersFrom([APP]);
      const running = new RunningCommands(() => users);
      const end = running.begin(users.get('app'));
      running.begin(users.get('default'));
      users = usersFrom(lines);
      const confirmed: number[] = [];
      for (const version of [1, 2]) running.whenCurrent(() => confirmed.push(version));
      expect(confirmed).to.deep.equal(isAwaited ? [] : [1, 2]);
      end();
      end();
      expect(confirmed).to.deep.equal([1, 2]);
    });
});
