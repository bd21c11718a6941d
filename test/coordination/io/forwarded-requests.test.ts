import { expect } from 'chai';

import { Failure, OK } from '../../../src/common/reply.ts';
import { forwardedReplyOf } from '../../../src/coordination/io/forwarded-requests.ts';
import { argsOf, textOf } from '../../redis/datatypes/model.ts';

const GONE = new Failure('ERR the leading coordination server is gone: try again soon');

const heard = (line: string, reply: Failure): string => textOf(forwardedReplyOf(argsOf(line), reply));

describe('a PIAZZA command that a standby has forwarded', () => {
  it('is uncertain if it is an order, and the leader is lost', () => {
    for (const line of ['PIAZZA DRAIN a', 'PIAZZA MOVE END m', 'piazza forget a'])
      expect(heard(line, GONE), line).to.include('UNCERTAIN unconfirmed');
  });

  it('is uncertain if a leader of an earlier version says ERR for a step that it has committed', () => {
    const unheard = new Failure('ERR some slaves have not confirmed the stage of the move: c');
    expect(heard('PIAZZA MOVE END m', unheard)).to.match(/UNCERTAIN unconfirmed .*: c$/);
  });

  it('keeps any other reply', () => {
    for (const line of ['PIAZZA STATUS', 'PIAZZA MOVE', 'PIAZZA NOSUCH'])
      expect(forwardedReplyOf(argsOf(line), GONE), line).to.equal(GONE);
    for (const reply of [OK, new Failure('ERR there is no slave a'), new Failure('CLUSTERDOWN no')])
      expect(forwardedReplyOf(argsOf('PIAZZA DRAIN a'), reply)).to.deep.equal(reply);
  });
});
