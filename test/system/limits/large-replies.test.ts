/** Large replies take turns. This needs a timer, but no socket. */
import { expect } from 'chai';

import { Admission } from '../../../src/redis/frontend/connections/admission.ts';
import { LargeReplies } from '../../../src/redis/frontend/connections/io/large-replies.ts';
import { until } from '../../support/processes/program.ts';

/** So many that it never counts as too slow. */
const BYTES = 2 ** 40;

class Client {
  unreadBytes = 0;
  isClosing = false;
  isSuspended = false;

  suspend(): void {
    this.isSuspended = true;
  }

  resume(): void {
    this.isSuspended = false;
  }
}

describe('a large reply', () => {
  it('waits for those before it: until they are read, their client has left, or it does not ask again', async () => {
    const replies = new LargeReplies(new Admission(BYTES));
    const clients = [new Client(), new Client(), new Client(), new Client()] as const;
    const [reading, leaving, , last] = clients;
    expect(clients.map((client) => replies.holds(client, BYTES))).to.deep.equal([false, true, true, true]);
    expect([reading.isSuspended, last.isSuspended]).to.deep.equal([false, true]);
    leaving.isClosing = true;
    await until('the last one is called', () => Promise.resolve(!last.isSuspended));
    expect(replies.holds(last, BYTES)).to.equal(false);
  });
});
