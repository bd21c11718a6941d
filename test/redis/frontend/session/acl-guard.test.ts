/** What clients may do at the dispatcher, also when their users change. */
import { expect } from 'chai';

import { Accounts } from '../../../../src/redis/acl/accounts.ts';
import { openUsers, usersFrom } from '../../../../src/redis/acl/users.ts';
import { passwords } from '../../../../src/redis/acl/io/passwords.ts';
import type { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { GuardedDispatcher } from '../../../support/fakes/guarded-dispatcher.ts';

const LOCKED = `user default on #${passwords.hash('x')} ~* &* +@all`;
const NOAUTH = '-NOAUTH Authentication required.';
const noperm = (name: string): string => `-NOPERM User app has no permissions to run the '${name}' command`;

/** Two clients: one that may do everything, and one that has logged in as `app` with these rules. */
function scene(rules: string): Readonly<Record<'admin' | 'app', DispatcherClient>> {
  const dispatcher = new GuardedDispatcher();
  const [admin, app] = [dispatcher.connect(), dispatcher.connect()];
  expect(admin.say(`ACL SETUSER app on nopass ${rules}`)).to.deep.equal(['+OK']);
  expect(app.say('AUTH app x')).to.deep.equal(['+OK']);
  return { admin, app };
}

const isGone = ({ connection }: DispatcherClient): boolean => connection.isClosing;

describe('a client of a server that begins to load a dump', () => {
  it('cannot end a transaction that it has queued before', () => {
    const guarded = new GuardedDispatcher();
    const client = guarded.connect();
    client.say('MULTI', 'SET a 1');
    guarded.dispatcher.dataset.learn({ dump: { by: 'a', stage: 'claimed' } });
    expect(client.say('EXEC')[0]).to.match(/^-EXECABORT/);
  });
});

describe('a client that guesses passwords in a transaction', () => {
  const guesses = (from: number, count: number): readonly string[] =>
    Array.from({ length: count }, (_, index) => `AUTH default guess${from + index}`);

  function guesser(dispatcher: GuardedDispatcher): DispatcherClient {
    const client = dispatcher.connect('10.0.0.1:5');
    client.say('AUTH x', 'MULTI');
    return client;
  }

  it('has four guesses', () => {
    const replies = guesser(new GuardedDispatcher(usersFrom([LOCKED]))).say(...guesses(0, 5), 'EXEC');
    expect(replies.map((reply) => reply.split(' ')[0])).to.deep.equal([
      '+QUEUED',
      '+QUEUED',
      '+QUEUED',
      '+QUEUED',
      '-ERR',
      '-EXECABORT',
    ]);
  });

  it('is braked at EXEC, whenever it has queued them', () => {
    const dispatcher = new GuardedDispatcher(usersFrom([LOCKED]));
    const clients = [guesser(dispatcher), guesser(dispatcher), guesser(dispatcher), guesser(dispatcher)];
    for (const [index, client] of clients.entries()) client.say(...guesses(4 * index, 4));
    const answered = clients.map((client) => client.say('EXEC').length);
    expect([answered[0], answered[3]]).to.deep.equal([1, 0]);
  });
});

describe('a client that must log in', () => {
  it('can do nothing else before', () => {
    const client = new GuardedDispatcher(usersFrom([LOCKED])).connect();
    const lines = ['GET a', 'PING', 'PIAZZA STATUS', 'MULTI', 'SUBSCRIBE a', 'CLIENT LIST', 'ACL WHOAMI'];
    for (const line of lines) expect(client.say(line), line).to.deep.equal([NOAUTH]);
    expect(client.say('HELLO 3')[0]).to.match(/^-NOAUTH HELLO must be called/);
    expect(client.say('AUTH y', 'AUTH x', 'GET a')).to.deep.equal([
      '-WRONGPASS invalid username-password pair or user is disabled.',
      '+OK',
      '+OK',
    ]);
    expect(client.say('RESET', 'GET a')).to.deep.equal(['+RESET', NOAUTH]);
  });

  it('can do so with HELLO, which takes effect as a whole', () => {
    const client = new GuardedDispatcher(usersFrom([LOCKED])).connect();
    expect(client.say('HELLO 3 AUTH default y SETNAME n')[0]).to.match(/^-WRONGPASS/);
    expect([client.connection.protocol, client.connection.name]).to.deep.equal([2, '']);
    expect(client.say('HELLO 3 AUTH default x SETNAME n')[0]).to.match(/^%/);
    expect([client.connection.protocol, client.connection.name]).to.deep.equal([3, 'n']);
  });

  it('from elsewhere hears that it needs a password, but none is set', () => {
    const accounts = new Accounts({ passwords, isProtected: true });
    accounts.replace(openUsers);
    const dispatcher = new GuardedDispatcher(openUsers, accounts);
    expect(dispatcher.connect('10.0.0.1:5').say('GET a')[0]).to.match(/^-DENIED no password is set/);
    expect(dispatcher.connect().say('GET a')).to.deep.equal(['+OK']);
  });

  it('from elsewhere gets in with a real password only, while protected mode holds', () => {
    const accounts = new Accounts({ passwords, isProtected: true });
    const others = ['user any on nopass ~* +@all', LOCKED.replace('default', 'app')];
    accounts.replace(usersFrom(['user default on nopass ~* &* +@all', ...others]));
    const far = new GuardedDispatcher(openUsers, accounts).connect('10.0.0.1:5');
    for (const line of ['AUTH default x', 'HELLO 3 AUTH default x', 'AUTH any x', 'GET a'])
      expect(far.say(line)[0], line).to.match(/^-DENIED /);
    expect(far.say('AUTH app x', 'GET a')).to.deep.equal(['+OK', '+OK']);
  });
});

describe('clients of one machine', () => {
  const WRONG = '-WRONGPASS invalid username-password pair or user is disabled.';
  const from = '10.0.0.1:5';

  it('get in at once while another one there tries an old password again and again', () => {
    const dispatcher = new GuardedDispatcher(usersFrom([LOCKED]));
    for (let time = 0; time < 1_000; time += 1)
      expect(dispatcher.connect(from).say('AUTH old')).to.deep.equal([WRONG]);
    expect(dispatcher.connect(from).say('HELLO 2 AUTH default x', 'PING')[1]).to.equal('+PONG');
  });

  it('wait while somebody there guesses, whatever their own password is', () => {
    const dispatcher = new GuardedDispatcher(usersFrom([LOCKED]));
    for (const guess of 'abcde') expect(dispatcher.connect(from).say(`AUTH ${guess}`)).to.deep.equal([WRONG]);
    for (const password of ['x', 'a', 'f']) {
      expect(dispatcher.connect(from).say(`AUTH ${password}`), password).to.deep.equal([]);
      expect(dispatcher.connect('10.0.0.2:5').say('AUTH x')).to.deep.equal(['+OK']);
    }
  });
});

describe('what a client says to PIAZZA', () => {
  it('is allowed by its word, or by the command that it carries', () => {
    const { app } = scene('+piazza|status +get +sort ~a*');
    const table = {
      'PIAZZA STATUS': '+OK',
      'PIAZZA DRAIN s1': noperm('piazza|drain'),
      'PIAZZA TRACE GET a': '+OK',
      'PIAZZA TRACE SET a 1': noperm('set'),
      'PIAZZA ONCE w 1 9 GET a': '+OK',
      'PIAZZA ONCE w 1 9 SET a 1': noperm('set'),
      'PIAZZA TRACE GET b': '-NOPERM No permissions to access a key',
      'PIAZZA TRACE SORT a GET a*': '-ERR GET option of SORT denied due to insufficient ACL permissions.',
    };
    for (const [line, reply] of Object.entries(table)) expect(app.say(line), line).to.deep.equal([reply]);
  });

  it('needs a log-in for HELP, but no permission', () => {
    const { app } = scene('+get');
    expect(app.say('PIAZZA HELP')[0]).to.include('+PIAZZA <subcommand>');
    expect(new GuardedDispatcher(usersFrom([LOCKED])).connect().say('PIAZZA HELP')).to.deep.equal([NOAUTH]);
  });
});

describe('a client whose user changes', () => {
  it('goes by the new rules from then on', () => {
    const { admin, app } = scene('+get ~*');
    expect(app.say('GET a')).to.deep.equal(['+OK']);
    admin.say('ACL SETUSER app -get off');
    expect(app.say('GET a')).to.deep.equal([noperm('get')]);
    expect(isGone(app)).to.equal(false);
  });

  it('has to leave if the user is gone, and is no longer listed', () => {
    const { admin, app } = scene('+get');
    expect(admin.say('ACL DELUSER app')).to.deep.equal([':1']);
    expect([isGone(app), isGone(admin)]).to.deep.equal([true, false]);
    expect(admin.say('CLIENT LIST')[0]).not.to.contain('user=app');
  });

  it('has to leave if it hears what it may no longer hear, and hears nothing more', () => {
    const listening = ['SUBSCRIBE news', 'PSUBSCRIBE n*', 'SSUBSCRIBE news', 'MONITOR'];
    for (const line of [...listening, 'CLIENT TRACKING ON BCAST']) {
      const { admin, app } = scene('+@all ~* &*');
      app.say('HELLO 3', line);
      admin.say('ACL SETUSER app resetkeys resetchannels &other');
      expect(isGone(app), line).to.equal(true);
      app.heard();
      admin.say('PUBLISH news x');
      expect(app.heard(), line).to.deep.equal([]);
    }
  });

  it('keeps no subscription of a deleted user by logging in as another', () => {
    const { admin, app } = scene('+@all &*');
    admin.say('ACL SETUSER other on nopass +@all');
    app.say('HELLO 3', 'SUBSCRIBE news', 'AUTH other x');
    admin.say('ACL DELUSER app');
    expect(isGone(app)).to.equal(true);
  });

  it('may stay if it hears only what it still may', () => {
    const { admin, app } = scene('+@all &*');
    app.say('SUBSCRIBE news', 'PSUBSCRIBE n*');
    admin.say('ACL SETUSER app resetchannels &news &n*');
    expect(isGone(app)).to.equal(false);
  });

  it('is refused the commands of its transaction that it may no longer run', () => {
    const { admin, app } = scene('+@all ~*');
    app.say('MULTI', 'SET a 1');
    admin.say('ACL SETUSER other on');
    expect(app.say('EXEC'), 'another user’s rules do not matter').to.deep.equal(['+OK']);
    app.say('MULTI', 'SET a 1');
    admin.say('ACL SETUSER app >another -get');
    expect(app.say('EXEC'), 'it may run all of its commands').to.deep.equal(['+OK']);
    app.say('MULTI', 'ECHO before', 'SET a 1', 'CONFIG SET hz 11', 'ECHO behind');
    admin.say('ACL SETUSER app -set -config');
    expect(app.say('EXEC').join()).to.match(/before.*NOPERM ACLs rules changed.*NOPERM ACLs.*behind/s);
    expect(admin.say('ACL LOG 1')[0]).to.match(/multi.*set.* cmd=exec /s);
    expect(admin.say('CONFIG GET hz').join()).to.include('10');
  });

  it('reads no keys by the patterns of a queued SORT once it may not read all', () => {
    const { admin, app } = scene('+@all ~*');
    app.say('MULTI', 'SORT mine BY nosort GET secret:*');
    admin.say('ACL SETUSER app resetkeys ~mine');
    expect(app.say('EXEC').join()).to.include('option of SORT denied');
  });

  it('is in ACL LOG with the command that was refused', () => {
    const { admin, app } = scene('+set ~a');
    app.say('SET a 1', 'GET a');
    expect(admin.say('ACL LOG 1')[0]).to.include(' cmd=get ');
  });
});

describe('a client that came before the users were known', () => {
  const waiting = (): { readonly dispatcher: GuardedDispatcher; readonly client: DispatcherClient } => {
    const dispatcher = new GuardedDispatcher(openUsers, new Accounts({ passwords, isProtected: false }));
    const client = dispatcher.connect();
    expect(client.say('AUTH app secret', 'AUTH secret', 'PING')).to.deep.equal(['+OK', '+OK', '+PONG']);
    return { dispatcher, client };
  };

  it('stays if there is only the default user, without a password', () => {
    const { dispatcher, client } = waiting();
    dispatcher.replace(openUsers);
    expect(isGone(client)).to.equal(false);
  });

  it('has to come again if its password is not right', () => {
    const { dispatcher, client } = waiting();
    dispatcher.replace(usersFrom([`user default on #${passwords.hash('other')} +@all`]));
    expect(isGone(client)).to.equal(true);
  });

  it('may subscribe, but is cut off instead of getting a message', () => {
    const dispatcher = new GuardedDispatcher(
      openUsers,
      new Accounts({ passwords, isProtected: false, mayHavePassword: true }),
    );
    const client = dispatcher.connect();
    expect(client.say('PSUBSCRIBE *').join()).to.contain('psubscribe');
    const message = { isShard: false, channel: Buffer.from('news'), payload: Buffer.from('secret') };
    expect([dispatcher.dispatcher.subscribers.deliver(message), isGone(client)]).to.deep.equal([0, true]);
  });

  it('becomes the user that it has logged in as, and is kept from commands until then', () => {
    const dispatcher = new GuardedDispatcher(
      openUsers,
      new Accounts({ passwords, isProtected: false, mayHavePassword: true }),
    );
    const client = dispatcher.connect();
    expect(client.say('AUTH app secret', 'PING', 'CLIENT PAUSE 1000').join()).to.match(
      /^\+OK,\+PONG,-CLUSTERDOWN /,
    );
    dispatcher.replace(usersFrom([LOCKED, `user app on #${passwords.hash('secret')} +@all`]));
    expect(client.say('ACL WHOAMI').join()).to.contain('app');
  });
});

describe('a client whose user has some databases', () => {
  const NOT_THERE = '-NOPERM No permissions to access database';

  it('reaches no other by PIAZZA IN', () => {
    const { app } = scene('~* +@all db=1');
    expect(app.say('GET a', 'PIAZZA IN 2 GET a', 'PIAZZA IN 1 GET a')).to.deep.equal([
      NOT_THERE,
      NOT_THERE,
      '+OK',
    ]);
  });

  it('queues commands for the database that its transaction has selected', () => {
    const { admin, app } = scene('~* +@all db=1');
    expect(app.say('MULTI', 'SELECT 1', 'SELECT 99999', 'GET a', 'GET a').slice(1)).to.deep.equal(
      Array(4).fill('+QUEUED'),
    );
    admin.say('ACL SETUSER app db=0');
    expect(
      app
        .say('EXEC')
        .join()
        .match(/NOPERM/g),
    ).to.have.length(3);
  });
});
