import { expect } from 'chai';

import { errorOf } from '../../../src/client/outcome-error.ts';
import { judge } from '../../../src/client/retry.ts';
import { causeOf } from '../../../src/common/fault.ts';
import { orderErrorOf } from '../../../src/common/message/order-errors.ts';
import { unconfirmedText } from '../../../src/coordination/membership/order.ts';

/** As earlier releases say them. */
const OPEN = [
  'the users have changed, but some slaves have not confirmed it and may go by the old rules: b, c',
  'some coordination servers have not confirmed the new maxmemory: a:1',
  'the coordination server is stopping',
  'the leading coordination server is gone: try again soon',
  'the coordination server has not answered: see with FUNCTION LIST whether it was done',
  's1 did not answer',
];

const REFUSED = [
  'the coordination server is starting or stopping: try again soon',
  'this coordination server does not lead any more',
  'too many requests are waiting for the leader: try again',
  'functions cannot be changed while no coordination server is reached',
  "Error in ACL SETUSER modifier 'some slaves have not confirmed it': Syntax error",
];

describe('the error for an order', () => {
  it('is uncertain if the order is committed, or may be', () => {
    const kinds = ['users', 'functions', 'maxmemory', 'move', 'dump'] as const;
    const unheard = kinds.flatMap((kind) => [
      unconfirmedText(kind, 'slaves', ['b']),
      unconfirmedText(kind, 'coordination servers', ['b']),
    ]);
    for (const reason of [...OPEN, ...unheard])
      expect(causeOf(orderErrorOf(reason).text), reason).to.equal('unconfirmed');
    for (const reason of unheard) expect(orderErrorOf(reason).text).to.match(/: b$/);
  });

  it('is ERR if nothing was done', () => {
    for (const reason of REFUSED) expect(orderErrorOf(reason).text).to.equal(`ERR ${reason}`);
  });

  it('is not definite in the library, which does not send the order again', () => {
    const { text } = orderErrorOf('the coordination server is stopping');
    expect(judge({ kind: 'refused', text }, 'write')).to.equal('uncertain');
    expect(errorOf({ kind: 'uncertain', reason: 'unconfirmed', why: text })).to.include({
      definite: false,
      reason: 'unconfirmed',
    });
  });
});
