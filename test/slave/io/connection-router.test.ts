import { expect } from 'chai';

import { ConnectionRouter } from '../../../src/slave/io/connection-router.ts';

describe('the router of connections', () => {
  it('keeps clients from the fast paths until they are admitted', () => {
    const handler = { opened: () => undefined, takeInPlace: () => true, answerInPlace: () => 1 };
    const [router, connection] = [new ConnectionRouter(handler, {}), {}];
    const taken = () => [router.takeInPlace(connection, {}), router.answerInPlace(connection, {}, {})];
    router.suspendClients();
    router.opened(connection);
    expect(taken()).to.deep.equal([false, 0]);
    router.admit();
    expect(taken()).to.deep.equal([true, 1]);
  });
});
