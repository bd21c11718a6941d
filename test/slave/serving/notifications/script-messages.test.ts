/** What subscribers at another server notice of a script that publishes, by its outcome. */
import { expect } from 'chai';

import { fault, uncertain } from '../../../../src/common/fault.ts';
import { ScriptMessages } from '../../../../src/slave/serving/notifications/script-messages.ts';
import { Client, type Server, World } from '../../../redis/mesh/mesh-world.ts';

const messages = [{ isShard: false, channel: Buffer.from('news'), payload: Buffer.from('x') }];

describe('the messages of a script whose owner dies', () => {
  let world: World;
  let owner: Server;
  let listener: Client;
  let scripts: ScriptMessages;

  beforeEach(() => {
    world = new World();
    owner = world.start();
    listener = new Client(world.start()).say('SUBSCRIBE', 'news');
    world.connect();
    scripts = new ScriptMessages(owner.pubsub);
    scripts.take([{ ticket: 1, messages, isCommitted: false }], () => undefined);
  });

  /** Only what has left the owner arrives. */
  function afterDeath(): readonly string[] {
    owner.isAlive = false;
    world.settle();
    world.inform(listener.server, 10_000);
    return listener.isCutOff ? [...listener.messages, 'cut off'] : listener.messages;
  }

  it('cost their subscribers the connection if it was only evaluated', () => {
    expect(afterDeath()).to.deep.equal(['cut off']);
  });

  it('arrive if it was committed', () => {
    scripts.take([{ ticket: 1, messages, isCommitted: true }], () => undefined);
    expect(afterDeath()).to.deep.equal(['x']);
  });

  it('concern nobody if it was refused', () => {
    scripts.answered([{ ticket: 1, reply: fault('TRYAGAIN') }], () => false);
    world.settle();
    expect(afterDeath()).to.deep.equal([]);
  });

  it('cost the connection if it was refused, but a retry may get its cached reply', () => {
    scripts.answered([{ ticket: 1, reply: fault('TRYAGAIN') }], () => true);
    world.settle();
    expect(listener.isCutOff).to.equal(true);
  });

  it('cost the connection as soon as its outcome is uncertain', () => {
    scripts.answered([{ ticket: 1, reply: uncertain('copy-silent') }], () => false);
    world.settle();
    expect(listener.isCutOff).to.equal(true);
  });
});
