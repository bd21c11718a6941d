/** When the messages of one connection leave, and when it is answered. */
import { expect } from 'chai';

import type { Ticket } from '../../../../src/redis/resp/reply-queue.ts';
import { Dispatcher } from '../../../../src/redis/frontend/session/dispatcher.ts';
import { Transaction } from '../../../../src/redis/frontend/transactions/transaction.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { Client, type Server, World } from '../../mesh/mesh-world.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

describe('a connection that publishes', () => {
  let world: World;
  let here: Server;
  /** At another server. */
  let listener: Client;
  let client: DispatcherClient;
  /** The commands that an owner has got. */
  let atOwner: Ticket[];

  beforeEach(() => {
    world = new World();
    here = world.start();
    listener = new Client(world.start()).say('SUBSCRIBE', 'news');
    world.connect();
    atOwner = [];
    const dispatcher = new Dispatcher(
      {
        clientOf: (connection) => ({ connection, transaction: new Transaction(), isServer: false }),
        onKeys: ({ connection }) => void atOwner.push(connection.defer()),
        databases: () => 1,
        batchTaken: () => undefined,
        closed: () => undefined,
      },
      { ...dispatcherOptionsOf(new HandClock()), pubsub: here.pubsub },
    );
    client = new DispatcherClient(dispatcher);
  });

  it('is answered when the other server has the messages, which leave together', () => {
    expect(client.say('PUBLISH news 1', 'PUBLISH news 2')).to.deep.equal([]);
    world.settle();
    expect([listener.messages, client.heard()]).to.deep.equal([
      ['1', '2'],
      [':1', ':1'],
    ]);
  });

  it('does so in a transaction, too', () => {
    expect(client.say('MULTI', 'PUBLISH news 1', 'EXEC')).to.deep.equal(['+OK', '+QUEUED']);
    world.settle();
    expect([listener.messages, client.heard()]).to.deep.equal([['1'], ['*1 :1']]);
  });

  it('sends a message when the commands before it are answered, whatever comes behind it', () => {
    client.say('SET a 1', 'PUBLISH news 1', 'SET b 1');
    world.settle();
    expect([listener.messages, atOwner.length]).to.deep.equal([[], 2]);
    atOwner[0]?.answer(1);
    client.heard();
    world.settle();
    expect(listener.messages).to.deep.equal(['1']);
  });

  it('runs a script only when its messages before it have arrived', () => {
    client.say('PUBLISH news 1', 'EVAL return 1 k');
    expect(atOwner).to.have.length(0);
    world.settle();
    expect([client.heard(), atOwner.length]).to.deep.equal([[':1'], 1]);
  });

  it('loses no message by hanging up before its reply', () => {
    client.say('SET a 1', 'PUBLISH news 1');
    client.leave();
    world.settle();
    expect(listener.messages).to.deep.equal(['1']);
  });

  it('waits while its server has not met the others, unlike one that only writes', () => {
    here.pubsub.expectPeers(() => false);
    client.say('SET a 1', 'PUBLISH news 1');
    atOwner[0]?.answer(1);
    world.settle();
    expect([client.heard(), listener.messages]).to.deep.equal([[':1'], []]);
    here.pubsub.expectNoMore();
    client.heard();
    world.settle();
    expect(listener.messages).to.deep.equal(['1']);
  });

  it('cannot pass for a server without knowing the name of this one', () => {
    expect(client.say(`PIAZZA MESH me somebody ${FOR_PROTOCOL}`, 'PING')).to.deep.equal([
      '-ERR this is not the server that you want to reach',
      '+PONG',
    ]);
  });
});
