/** The errors that programs get, by which they decide what to do. */
import { expect } from 'chai';

import { uncertain } from '../../src/common/fault.ts';
import { AbortedError, type PiazzaError, RefusedError, UncertainError } from '../../src/client/errors.ts';
import { errorOf } from '../../src/client/outcome-error.ts';

const seen = ({ name, code, definite, reason }: PiazzaError): readonly unknown[] => [
  name,
  code,
  definite,
  reason,
];

describe('the error of a call', () => {
  it('tells a vote against a write from a call that its caller gave up', () => {
    const vote = errorOf({ kind: 'refused', text: 'ABORTED s2 vetoes all writes; nothing was done' });
    const givenUp = errorOf({ kind: 'aborted', definite: true });
    expect([vote, givenUp].map(seen)).to.deep.equal([
      ['RefusedError', 'ABORTED', true, 'vote'],
      ['AbortedError', 'ABORTED', true, 'caller'],
    ]);
    expect([vote instanceof RefusedError, givenUp instanceof AbortedError]).to.deep.equal([true, true]);
    expect(vote.message).to.equal('s2 vetoes all writes; nothing was done');
  });

  it('names the cause of an unknown outcome to programs and to people, also if the server leaves out its word', () => {
    for (const reason of ['copy-slow', 'answer-lost'] as const) {
      const error = errorOf({ kind: 'uncertain', reason, why: uncertain(reason).text });
      expect(seen(error)).to.deep.equal(['UncertainError', 'UNCERTAIN', false, reason]);
      expect(error.message).to.match(new RegExp(`^${reason} the outcome of this write is not known: `));
    }
  });

  it('names the cause also if no server has said it', () => {
    const error = errorOf({ kind: 'uncertain', reason: 'connection-lost', why: 'a:1: reset' });
    expect(error.message).to.equal('connection-lost the outcome of this write is not known: a:1: reset');
  });

  it('has no reason where there is nothing to add, and can be made without one', () => {
    expect(errorOf({ kind: 'refused', text: 'NOSPACE full' }).reason).to.equal(undefined);
    expect(new UncertainError('who knows').reason).to.equal('other');
  });
});
