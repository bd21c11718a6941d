import { expect } from 'chai';

import { noteSignOfLife } from '../../src/gateway/timeouts.ts';
import { encodeNotice } from '../../src/redis/frontend/blocking/link-messages.ts';

describe('a link to a slave', () => {
  it('counts as silent while it brings only requests for the catalog', () => {
    const report = encodeNotice({ kind: 'catalog', partition: 0 });
    const link = { heardAt: 1, isDoubted: true };
    noteSignOfLife(link, [report, report], 2);
    expect(link).to.deep.equal({ heardAt: 1, isDoubted: true });
    noteSignOfLife(link, [report, Buffer.from('+OK\r\n')], 3);
    expect(link).to.deep.equal({ heardAt: 3, isDoubted: false });
  });
});
