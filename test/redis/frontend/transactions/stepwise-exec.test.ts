/** What happens between the EXEC of a transaction with SUBSCRIBE or CONFIG SET, and its owner's reply. */
import { expect } from 'chai';

import { key } from '../../../../src/common/ids.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';
import { usersFrom } from '../../../../src/redis/acl/users.ts';

const REQUEST = ['MULTI', 'SUBSCRIBE done', 'RPUSH jobs one', 'EXEC'];

describe('a transaction that runs in steps', () => {
  let slave: SlaveDispatcher;
  let other: DispatcherClient;

  beforeEach(() => {
    slave = new SlaveDispatcher();
    other = new DispatcherClient(slave.commands.dispatcher, { id: 8 });
  });

  const subscribers = (): string | undefined => other.say('PUBSUB NUMSUB done')[0]?.slice(-2);

  it('gets a message that is published before its reply, behind that and once', () => {
    slave.client.say(...REQUEST);
    expect(other.say('PUBLISH done x')).to.deep.equal([':1']);
    expect(slave.say()).to.deep.equal(['*2 *3 $9 subscribe $4 done :1 :1', '*3 $7 message $4 done $1 x']);
    expect(subscribers()).to.equal(':1');
  });

  it('gets no message, and leaves no subscription, if it does not run', () => {
    slave.say('WATCH jobs', 'RPUSH jobs first');
    slave.client.say(...REQUEST, 'PING');
    other.say('PUBLISH done x');
    expect([...slave.say(), subscribers()]).to.deep.equal(['*-1', '+PONG', ':0']);
  });

  it('leaves no subscription of a client that has gone, and still does the rest', () => {
    slave.client.say('MULTI', 'SUBSCRIBE done', 'RPUSH jobs one', 'CONFIG SET hz 20', 'EXEC');
    Object.assign(slave.client.connection, { isClosing: true });
    slave.client.leave();
    slave.say();
    expect([subscribers(), ...other.say('CONFIG GET hz')]).to.deep.equal([':0', '*2 $2 hz $2 20']);
  });

  const ANN = 'user ann on nopass ~* +@all';
  for (const [change, lines, last] of [
    ['unchanged', undefined, '+OK'],
    ['restricted', [`${ANN} -config`], '-NOPERM'],
    ['deleted', [], '-NOPERM'],
  ] as const)
    it(`ends with ${last} if its connection closes, and its user is ${change}`, () => {
      const { accounts } = slave.commands.dispatcher;
      accounts.replace(usersFrom(['user default on >secret', ANN]));
      slave.client.say('AUTH ann any', 'MULTI', 'RPUSH jobs one', 'CONFIG SET hz 20', 'EXEC');
      Object.assign(slave.client.connection, { isClosing: true });
      if (lines !== undefined) accounts.replace(usersFrom(lines));
      expect(slave.say()[0]).to.include(`*2 :1 ${last}`);
      expect(other.say('CONFIG GET hz')).to.deep.equal([`*2 $2 hz $2 ${last === '+OK' ? 20 : 10}`]);
    });

  it('stays stopped if the name of its deleted user is used again', () => {
    const { dispatcher } = slave.commands;
    dispatcher.accounts.replace(usersFrom([ANN]));
    slave.client.say('AUTH ann any', 'MULTI', 'RPUSH jobs one', 'CONFIG SET hz 20', 'EXEC');
    for (const lines of [[], [ANN]]) {
      dispatcher.accounts.replace(usersFrom(lines));
      dispatcher.usersChanged();
    }
    expect(slave.say()[0]).to.include('*2 :1 -NOPERM');
  });

  it('has taken its setting back before the deletion of its user is confirmed', () => {
    const { dispatcher, data } = slave.commands;
    const seen: unknown[] = [];
    dispatcher.accounts.replace(usersFrom([ANN]));
    slave.client.say('AUTH ann any', 'MULTI', 'CONFIG SET set-max-intset-entries 1', 'SADD s 1 2', 'EXEC');
    dispatcher.accounts.replace(usersFrom([]));
    dispatcher.accounts.running.whenCurrent(() => seen.push(other.say('CONFIG GET set-max-intset-entries')));
    expect(seen).to.deep.equal([]);
    data.stop();
    slave.say();
    expect(seen).to.have.length(1);
  });

  it('takes a setting back if the owner refuses it', () => {
    slave.client.say('MULTI', 'CONFIG SET set-max-intset-entries 1', 'SADD s 1 2');
    slave.commands.data.stop();
    expect(slave.say('EXEC')[0]).to.match(/^-TRYAGAIN /);
    expect(other.say('CONFIG GET set-max-intset-entries')[0]).to.match(/ 512$/);
  });

  it('leaves events that were never set as they are if the owner refuses it', () => {
    slave.client.say('MULTI', 'CONFIG SET notify-keyspace-events KEA', 'SET k v');
    slave.commands.data.stop();
    expect(slave.say('EXEC')[0]).to.match(/^-TRYAGAIN /);
    expect(slave.commands.dispatcher.settings.wantedEvents).to.equal(undefined);
  });

  it('tracks the reads between CLIENT TRACKING ON and CLIENT CACHING NO', () => {
    slave.say(
      'HELLO 3',
      'MULTI',
      'GET a',
      'CLIENT TRACKING ON OPTOUT',
      'GET b',
      'CLIENT CACHING NO',
      'GET c',
      'EXEC',
    );
    slave.commands.notifications(
      ['a', 'b', 'c'].map((name) => ({ key: key(Buffer.from(name)), events: ['set'] })),
    );
    expect(slave.say()).to.deep.equal(['>2 $10 invalidate *1 $1 b']);
  });

  it('may have a hundred thousand commands', () => {
    const pairs = Array.from({ length: 50_000 }, () => ['INCR n', 'CLIENT CACHING yes']).flat();
    for (const batch of [['MULTI'], pairs.slice(0, 50_000), pairs.slice(50_000)]) slave.client.say(...batch);
    const [reply = ''] = slave.say('EXEC');
    expect([reply.slice(0, 15), reply.includes(' :50000 -ERR ')]).to.deep.equal(['*100000 :1 -ERR', true]);
  });
});
