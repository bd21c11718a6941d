import { expect } from 'chai';

import { usersRequestIn } from '../../../src/redis/acl/change.ts';
import { usersFrom } from '../../../src/redis/acl/users.ts';
import { passwords } from '../../../src/redis/acl/io/passwords.ts';
import { Failure } from '../../../src/common/reply.ts';
import { accountsOf } from '../../support/accounts.ts';

const old = passwords.hash('old');
const accounts = accountsOf(usersFrom([`user app on #${old}`]));

const asked = (line: string): unknown => {
  const request = usersRequestIn(
    line.split(' ').map((arg) => Buffer.from(arg)),
    accounts,
  );
  return request instanceof Failure ? request.text : request;
};

describe('a request to change users', () => {
  it('carries hashes, no passwords', () => {
    expect(asked('ACL SETUSER app >new <old ~k')).to.deep.equal({
      kind: 'set',
      name: 'app',
      words: [`#${passwords.hash('new')}`, `!${old}`, '~k'],
    });
  });

  it('is checked before it goes anywhere, and the error names what was sent', () => {
    expect(asked('ACL SETUSER app <wrong')).to.equal(
      "ERR Error in ACL SETUSER modifier '<wrong': The password you are trying to remove from the user does not exist",
    );
    expect(asked('ACL DELUSER default')).to.equal("ERR The 'default' user cannot be removed");
  });

  it('deletes users, and is about the users file', () => {
    expect(asked('ACL DELUSER app b')).to.deep.equal({ kind: 'delete', names: ['app', 'b'] });
    expect([asked('ACL LOAD'), asked('acl save')]).to.deep.equal([{ kind: 'load' }, { kind: 'save' }]);
  });
});
