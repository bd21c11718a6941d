import { expect } from 'chai';

import { isTrusted } from '../../../../src/redis/frontend/sentinel/trust.ts';
import { Accounts } from '../../../../src/redis/acl/accounts.ts';
import { passwords } from '../../../../src/redis/acl/io/passwords.ts';
import { usersFrom } from '../../../../src/redis/acl/users.ts';

function trusts(rules: string, isProtected: boolean, remoteAddress: string): boolean {
  const accounts = new Accounts({ passwords, isProtected, onRefused: () => undefined });
  accounts.replace(usersFrom([`user default on ${rules}`]));
  return isTrusted({ remoteAddress, localAddress: '10.0.0.1:26379' } as never, accounts);
}

describe('a Sentinel without a password', () => {
  const withPassword = `#${passwords.hash('secret')} +@all`;

  it('trusts clients of its own machine', () => {
    for (const address of ['127.0.0.1:5000', '10.0.0.1:5000'])
      expect(trusts(withPassword, true, address)).to.equal(true);
  });

  it('trusts others only if they could stop the server', () => {
    const far = '10.0.0.9:5000';
    expect(trusts('nopass +@all', false, far)).to.equal(true);
    expect(trusts('nopass +@all', true, far)).to.equal(false);
    expect(trusts('nopass +@all -@admin', false, far)).to.equal(false);
    expect(trusts(withPassword, false, far)).to.equal(false);
  });
});
