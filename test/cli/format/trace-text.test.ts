import { expect } from 'chai';

import { traceText } from '../../../src/cli/format/trace-text.ts';

describe('a trace', () => {
  it('is drawn with each span in the middle of the one around it, and marks from where their span begins', () => {
    const marks = [
      { what: 'on its disk', ms: 2 },
      { what: 'committed', ms: 4 },
    ];
    const picture = traceText([
      { by: 'client', tookMs: 12, marks: [] },
      { by: 'gateway', tookMs: 8, marks: [] },
      { by: 's2', partition: 7, epoch: 3, tookMs: 4, marks },
    ]);
    expect(
      picture
        .trimEnd()
        .split('\n')
        .map((line) => line.trimEnd()),
    ).to.deep.equal([
      'client                        ├──────────────────────────────────────────────┤  12 ms',
      '└ gateway                             ├──────────────────────────────┤          8.00 ms',
      '  └ s2, partition 7, epoch 3                  ├──────────────┤                  4.00 ms',
      '    · on its disk                             ├──────┤                          2.00 ms',
      '    · committed                               ├──────────────┤                  4.00 ms',
    ]);
  });

  it('has room for spans that took no time', () => {
    expect(traceText([{ by: 'client', tookMs: 0, marks: [] }])).to.match(/^client {2}├┤ +0\.00 ms\n$/);
  });
});
