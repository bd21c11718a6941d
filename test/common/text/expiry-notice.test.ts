import { expect } from 'chai';

import { expiryNotice } from '../../../src/common/text/expiry-notice.ts';

const DAY_MS = 86_400_000;

describe('the notice that a certificate expires', () => {
  const notice = (days: number): string | undefined => expiryNotice('a.crt', 'Dec 21', days * DAY_MS);

  it('comes two weeks before, and does not end with the certificate', () => {
    expect(notice(14)).to.equal(undefined);
    expect(notice(13.9)).to.match(/^the certificate in a\.crt expires on Dec 21: put a new one/);
    expect(notice(-1)).to.match(/^the certificate in a\.crt expired on Dec 21: put a new one/);
  });
});
