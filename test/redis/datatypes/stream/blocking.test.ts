/** Which changes of a stream wake its blocked consumers. */
import { expect } from 'chai';

import { groupBlocking } from '../../../../src/redis/datatypes/stream/blocking.ts';
import { eventsOf, filled } from './streams.ts';

describe('a blocked XREADGROUP', () => {
  it('is woken by an entry, and not by those who read, claim and acknowledge', () => {
    const model = filled(1);
    const wakes = (line: string): boolean => groupBlocking.isWokenBy(eventsOf(model, line));
    const lines = [
      'XGROUP CREATE s g 0',
      'XREADGROUP GROUP g ann STREAMS s >',
      'XCLAIM s g ann 0 1',
      'XACK s g 1',
      'XADD s 2 f v',
    ];
    expect(lines.filter(wakes)).to.deep.equal(['XADD s 2 f v']);
  });
});
