/** What an operator finds in the log after an UNCERTAIN. */
import { expect } from 'chai';

import { UncertainLog } from '../../../src/common/io/uncertain-log.ts';

describe('the log of unknown outcomes', () => {
  it('names each cause at once, with the place, and counts those that follow', () => {
    const lines: string[] = [];
    const log = new UncertainLog({ info: (text) => void lines.push(text) });
    log.note({ cause: 'copy-slow', partition: 17, epoch: 31 });
    for (let count = 0; count < 3; count += 1) log.note({ cause: 'copy-slow', partition: count, epoch: 31 });
    log.note({ cause: 'partial' });
    expect(lines).to.deep.equal([
      'UNCERTAIN copy-slow, partition 17, epoch 31: a replica did not acknowledge it in time',
      'UNCERTAIN partial, several partitions: only some of its keys may have been changed',
    ]);
    expect([...log.counts]).to.deep.equal([
      ['copy-slow', 4],
      ['partial', 1],
    ]);
  });
});
