/** What Piazza's own errors say, to people, to programs, and to servers of the version before. */
import { expect } from 'chai';

import {
  causeOf,
  fault,
  isLimit,
  shortage,
  uncertain,
  type UncertainCause,
  uncertainCauses,
  withCause,
} from '../../src/common/fault.ts';
import { Failure } from '../../src/common/reply.ts';

/** As earlier servers say it, and earlier clients know it. */
const LOST =
  'UNCERTAIN the outcome of this write is not known: it was sent twice, and the first answer is not known any more';

const causes = Object.keys(uncertainCauses) as UncertainCause[]; // the keys of this very table

describe('an unknown outcome', () => {
  it('has its cause as the second word, whatever the sentence behind it', () => {
    expect(uncertain('copy-slow').text).to.match(
      /^UNCERTAIN copy-slow the outcome of this write is not known: /,
    );
    for (const cause of causes) expect(causeOf(`UNCERTAIN ${cause} in other words`)).to.equal(cause);
  });

  it('is understood if its reply is lost, which is said without the word, and then gets that word once', () => {
    expect(causeOf(LOST)).to.equal('answer-lost');
    expect(withCause(LOST)).to.match(/^UNCERTAIN answer-lost the outcome/);
    expect(withCause(withCause(LOST))).to.equal(withCause(LOST));
  });

  // Otherwise a gateway or a library of that version asks again until the time is over.
  it('is said as the version before knows it if there is no sense in asking again', () => {
    expect(uncertain('answer-lost').text).to.equal(LOST);
  });

  it('of a later version has another cause, and other errors have none', () => {
    expect(causeOf('UNCERTAIN moon-full the outcome is not known: the moon was full')).to.equal('other');
    expect(withCause('UNCERTAIN who knows')).to.equal('UNCERTAIN who knows');
    expect(causeOf('UNCERTAIN')).to.equal('other');
    expect(causeOf('ERR partial')).to.equal(undefined);
    expect(withCause('TRYAGAIN moving')).to.equal('TRYAGAIN moving');
  });
});

describe('a limit', () => {
  it('is told from a shortage by its kind, and by clients by its second word', () => {
    const [large, passing] = [fault('LIMIT', 'a path is too long'), shortage('others hold the memory')];
    expect([large.kind, large.text]).to.eql(['limit', 'LIMIT a path is too long; nothing was done']);
    expect([passing.kind, passing.text]).to.eql([
      'shortage',
      'LIMIT temporary: others hold the memory; nothing was done',
    ]);
    expect([large, passing].map(isLimit)).to.eql([true, true]);
  });

  it('is not recognized by its text', () => {
    expect(isLimit(new Failure(fault('LIMIT').text))).to.equal(false);
  });
});
