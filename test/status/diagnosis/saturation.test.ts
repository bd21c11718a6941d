import { expect } from 'chai';

import { emptyHistogram } from '../../../src/common/histogram.ts';
import { linesOf } from './scenes.ts';

const FULL = { busy: 0.97, processor: 0.95 };

const threadWith = (loads: object) => ({
  usage: { thread: { processMs: 1, processorMs: 1, busyMs: 1, delays: emptyHistogram(), ...loads } },
});

describe('a busy thread', () => {
  it('is named after a saturated minute', () => {
    expect(linesOf({ b: threadWith({ sustained: FULL }) }).join()).to.match(
      /^warning busy: machine b:6379 is saturated: .* 97% of the last minute → piazza-client hotkeys/,
    );
  });

  it('gets other advice if it mostly waits for a processor', () => {
    expect(linesOf({ b: threadWith({ sustained: { busy: 1, processor: 0.3 } }) }).join()).to.match(
      /had a processor for only 30% → it waits for a processor/,
    );
  });

  it('is not named for a start or a burst', () => {
    for (const sustained of [undefined, { busy: 0.6, processor: 0.6 }])
      expect(linesOf({ b: threadWith({ recent: FULL, sustained }) })).to.deep.equal([]);
  });

  it('is not named while replicas are copied, or a dump is loaded', () => {
    for (const status of [{ state: 'healing' }, { dump: 'loading' }] as const)
      expect(linesOf({ b: threadWith({ sustained: FULL }), status }).join()).not.to.include('saturated');
  });
});
