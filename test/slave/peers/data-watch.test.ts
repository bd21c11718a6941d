/** Whether a peer takes its data: what it may need for it, and when it is overdue. */
import { expect } from 'chai';

import { instant } from '../../../src/common/time.ts';
import { BYTES_PER_MS_MIN, DataWatch, GRACE_MS } from '../../../src/slave/peers/data-watch.ts';

const MIB = 1 << 20;
const at = instant;

describe('the watch over data that was sent', () => {
  it('asks one question at a time', () => {
    const watch = new DataWatch();
    expect(watch.ask(100, at(0))).to.equal(1);
    expect(watch.ask(200, at(300))).to.equal(undefined);
    watch.answered(1);
    expect(watch.ask(200, at(600))).to.equal(2);
  });

  it('asks nothing where nothing was sent since but the last question', () => {
    const watch = new DataWatch();
    watch.ask(100, at(0));
    watch.answered(1);
    expect(watch.ask(119, at(300))).to.equal(undefined);
    expect(watch.ask(120, at(300))).to.equal(2);
  });

  it('calls data overdue that is not taken in time, until it is', () => {
    const watch = new DataWatch();
    watch.ask(100, at(0));
    expect(watch.isOverdue(at(GRACE_MS))).to.equal(false);
    expect(watch.isOverdue(at(GRACE_MS + 1))).to.equal(true);
    watch.answered(1);
    expect(watch.isOverdue(at(GRACE_MS + 1))).to.equal(false);
  });

  it('gives much data more time, counted from the last question on', () => {
    const watch = new DataWatch();
    watch.ask(64 * MIB, at(0));
    watch.answered(1);
    watch.ask(80 * MIB, at(0));
    const dueAt = GRACE_MS + (16 * MIB) / BYTES_PER_MS_MIN;
    expect(watch.isOverdue(at(dueAt))).to.equal(false);
    expect(watch.isOverdue(at(dueAt + 1))).to.equal(true);
  });

  it('does not take a reply that comes again for the next one', () => {
    const watch = new DataWatch();
    watch.ask(100, at(0));
    watch.answered(1);
    watch.ask(200, at(0));
    watch.answered(1);
    expect(watch.isOverdue(at(GRACE_MS + 1))).to.equal(true);
  });
});
