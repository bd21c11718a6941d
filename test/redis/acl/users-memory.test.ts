import { expect } from 'chai';

import { limitMemoryTo } from '../../../src/common/memory/limits.ts';
import { growthFailureOf } from '../../../src/redis/acl/users-memory.ts';
import { HASHED, openUsers, usersFrom, withUser } from '../../../src/redis/acl/users.ts';

const times = (count: number, textOf: (at: number) => string) =>
  Array.from({ length: count }, (_, at) => textOf(at));

describe('the users of a server with 256 MiB', () => {
  before(() => limitMemoryTo(256 << 20));
  after(() => limitMemoryTo(Infinity));

  const selectors = times(8_000, (at) => `(~${at}\t+get)`).join(' ');
  const large = (count: number, state = 'on') =>
    usersFrom(times(count, (at) => `user u${at} ${at === 0 ? state : 'on'} ${selectors}`));

  it('may be ten thousand ordinary ones', () => {
    const users = usersFrom(
      times(10_000, (at) => `user u${at} on #${'a'.repeat(64)} ~${at}:* +@all -@admin`),
    );
    expect(growthFailureOf(openUsers, users)).to.equal(undefined);
  });

  it('get LIMIT for too many selectors, or too many different sets of commands', () => {
    const different = usersFrom(times(1_000, (at) => `user u${at} on +@all -select +select|${at}`));
    for (const users of [large(3), different])
      expect(growthFailureOf(openUsers, users)?.text).to.match(/^LIMIT all users/);
  });

  it('can lose their rights and passwords, however many sets of commands they have', () => {
    for (const count of [509, 510, 511, 600]) {
      const rulesOf = (at: number) => (at < count ? ` -select +select|${at}` : '');
      const users = usersFrom(
        times(3_000, (at) => `user u${at} on #${'a'.repeat(64)} ~* +@all${rulesOf(at)}`),
      );
      for (const rule of ['off', 'resetpass', 'reset', '-@all'])
        expect(growthFailureOf(users, withUser(users, 'u900', [rule], HASHED)), rule).to.equal(undefined);
    }
  });

  it('can be deleted and switched off while they are above the limit', () => {
    for (const users of [large(4), large(5, 'off')])
      expect(growthFailureOf(large(5), users)).to.equal(undefined);
  });
});
