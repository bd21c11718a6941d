/** What the errors of an unknown outcome say, to people, to programs, and to servers of the version before. */
import { expect } from 'chai';

import {
  causeOf,
  uncertain,
  type UncertainCause,
  uncertainCauses,
  withCause,
} from '../../src/common/fault.ts';

/** As servers say it that have no word for the cause. Nothing here may change as long as clusters of theirs are upgraded. */
const before = (sentence: string): string => `UNCERTAIN the outcome of this write is not known: ${sentence}`;
const BEFORE: Readonly<Record<UncertainCause, string>> = {
  'copy-slow': before('a copy did not confirm it in time'),
  'copy-silent': before('a copy stopped responding before it had confirmed it'),
  'disk-slow': before("the owner's disk did not confirm it in time"),
  'changed-hands': before('the partition changed hands before every copy had confirmed it'),
  'slave-stopped': before('the slave stopped serving before every copy had confirmed it'),
  'slave-silent': before('the slave did not answer in time'),
  'connection-lost': before('the connection to the slave broke before it answered'),
  'gateway-stopped': before('the gateway stopped before the slave answered'),
  overtaken: before('a later write to the same partition may have overtaken it'),
  'answer-lost': before('it was sent twice, and the first answer is not known any more'),
  partial: before('only some of its keys may have been changed'),
  'invalid-reply': before('a slave sent an invalid reply'),
};

const causes = Object.keys(uncertainCauses) as UncertainCause[]; // the keys of this very table

describe('an unknown outcome', () => {
  it('has its cause as the second word, whatever the sentence behind it', () => {
    expect(uncertain('copy-slow').text).to.match(
      /^UNCERTAIN copy-slow the outcome of this write is not known: /,
    );
    for (const cause of causes) expect(causeOf(`UNCERTAIN ${cause} in other words`)).to.equal(cause);
  });

  it('is understood if the server has no word for its cause, and then gets that word', () => {
    for (const cause of causes) {
      expect(causeOf(BEFORE[cause]), BEFORE[cause]).to.equal(cause);
      expect(withCause(BEFORE[cause])).to.match(new RegExp(`^UNCERTAIN ${cause} the outcome`));
      expect(withCause(withCause(BEFORE[cause])), 'only once').to.equal(withCause(BEFORE[cause]));
      expect(withCause(uncertain(cause).text)).to.match(new RegExp(`^UNCERTAIN ${cause} the outcome`));
    }
  });

  // Otherwise a gateway or a library of that version asks again until the time is over.
  it('is said as the version before knows it if there is no sense in asking again', () => {
    expect(uncertain('answer-lost').text).to.equal(BEFORE['answer-lost']);
  });

  it('of a later version has another cause, and other errors have none', () => {
    expect(causeOf('UNCERTAIN moon-full the outcome is not known: the moon was full')).to.equal('other');
    expect(withCause('UNCERTAIN who knows')).to.equal('UNCERTAIN who knows');
    expect(causeOf('UNCERTAIN')).to.equal('other');
    expect(causeOf('ERR partial')).to.equal(undefined);
    expect(withCause('TRYAGAIN moving')).to.equal('TRYAGAIN moving');
  });
});
