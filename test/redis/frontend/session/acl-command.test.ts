/** Most replies are compared with those of a real Redis in `test/system/moves/redis-access.test.ts`. */
import { expect } from 'chai';

import { GuardedDispatcher } from '../../../support/fakes/guarded-dispatcher.ts';

describe('ACL', () => {
  const say = (line: string): string | undefined => new GuardedDispatcher().connect().say(line)[0];

  it('makes passwords of as many bits as wanted, each time another', () => {
    expect(say('ACL GENPASS')).to.match(/^\$64 [0-9a-f]{64}$/);
    expect(say('ACL GENPASS 5')).to.match(/^\$2 [0-9a-f]{2}$/);
    expect(say('ACL GENPASS')).not.to.equal(say('ACL GENPASS'));
  });

  it('lists what is in a category, with what Piazza adds', () => {
    expect(say('ACL CAT transaction')).to.equal('*5 $7 discard $4 exec $5 multi $7 unwatch $5 watch');
    expect(say('ACL CAT admin')).to.contain(' piazza|drain ');
  });

  it('tries a command without running it', () => {
    const client = new GuardedDispatcher().connect();
    client.say('ACL SETUSER app +get ~a*');
    expect(client.say('ACL DRYRUN app GET a', 'ACL DRYRUN app GET b')).to.deep.equal([
      '+OK',
      "$49 User app has no permissions to access the 'b' key",
    ]);
  });

  it('shows who was refused what, but not the tries of DRYRUN', () => {
    const dispatcher = new GuardedDispatcher();
    const [admin, caller] = [dispatcher.connect(), dispatcher.connect()];
    admin.say('ACL SETUSER app on nopass +multi ~a*', 'ACL DRYRUN app GET b');
    expect(admin.say('ACL LOG')).to.deep.equal(['*0']);
    caller.say('AUTH app x', 'GET a', 'auth nobody x', 'MULTI', 'GET a');
    const [log = ''] = admin.say('ACL LOG');
    const found = [...log.matchAll(/reason \$\d+ (\S+) \$7 context \$\d+ (\S+) \$6 object \$\d+ (\S+)/g)];
    expect(found.map(([, ...parts]) => parts.join(' '))).to.deep.equal([
      'command multi get',
      'auth toplevel auth',
      'command toplevel get',
    ]);
    expect(log).to.contain('user=app');
  });
});
