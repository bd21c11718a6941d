import { expect } from 'chai';

import { exitProofOf } from '../../../src/coordination/health/exit-proof.ts';

const known = ['a', 'b'];

describe('the proof that a slave with a host name has exited', () => {
  it('is a refusal where it has registered from, and no open port at its other addresses', () => {
    const proof = { mustRefuse: ['b'], mustNotAccept: ['a'] };
    for (const isDnsFailing of [false, true])
      expect(exitProofOf({ known, own: ['b'], isDnsFailing })).to.deep.equal(proof);
  });

  it('is a refusal at all its addresses if it has registered from none of them', () => {
    expect(exitProofOf({ known, own: [], isDnsFailing: false })?.mustRefuse).to.deep.equal(known);
  });

  it('is impossible if those addresses may be stale, or if there are none', () => {
    expect(exitProofOf({ known, own: [], isDnsFailing: true })).to.equal(undefined);
    expect(exitProofOf({ known: [], own: [], isDnsFailing: false })).to.equal(undefined);
  });
});
