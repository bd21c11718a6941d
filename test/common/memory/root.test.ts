import { expect } from 'chai';

import { heapLimitOf } from '../../../src/common/memory/io/process-memory.ts';
import { HandMemory, MIB } from '../../support/fakes/hand-memory.ts';

const NOTHING = { heapBytes: 0, bytes: 0 };
const buffers = (mib: number) => ({ heapBytes: 0, bytes: mib * MIB });

function memoryWith(change: Partial<HandMemory>): HandMemory {
  return Object.assign(new HandMemory(), change);
}

describe('the root of the memory account', () => {
  it('collects no garbage while there is room', () => {
    const memory = memoryWith({ liveHeapBytes: 100 * MIB, garbageBytes: 200 * MIB });
    expect([memory.root.fits(buffers(300)), memory.collections]).to.deep.equal([true, 0]);
  });

  it('refuses nothing for garbage', () => {
    const memory = memoryWith({ liveHeapBytes: 100 * MIB, garbageBytes: 390 * MIB });
    expect([memory.root.fits(buffers(300)), memory.collections]).to.deep.equal([true, 1]);
  });

  it('follows the heap, the buffers and the resident memory, each by itself', () => {
    for (const full of [
      { liveHeapBytes: 380 * MIB },
      { liveBufferBytes: 710 * MIB },
      { otherBytes: 860 * MIB },
    ])
      expect(memoryWith(full).root.fits(NOTHING), Object.keys(full)[0]).to.equal(false);
  });

  it('refuses what could never fit without collecting', () => {
    const memory = new HandMemory();
    expect([memory.root.fits(buffers(800)), memory.collections]).to.deep.equal([false, 0]);
  });

  it('spends at most a tenth of the time on a memory that stays full', () => {
    const memory = memoryWith({ liveHeapBytes: 400 * MIB });
    for (; memory.nowMs < 11_000; memory.nowMs += 1)
      if (!memory.root.fits(NOTHING)) expect(memory.root.failureAfter().kind).to.equal('shortage');
    expect(memory.collections).to.be.within(9, 20);
  });

  it('serves the next command at once when refused work has let go of its memory', () => {
    const memory = memoryWith({ liveHeapBytes: 400 * MIB });
    expect(memory.root.fits(NOTHING)).to.equal(false);
    memory.liveHeapBytes = 20 * MIB;
    expect(memory.root.failureAfter().kind).to.equal('limit');
    memory.garbageBytes = 400 * MIB;
    expect(memory.root.fits(NOTHING)).to.equal(true);
  });

  it("does not take a command's own arguments for other work", () => {
    const kinds = [0, 150 * MIB].map((own) => {
      const { root } = memoryWith({ liveHeapBytes: 200 * MIB });
      expect(root.fits({ heapBytes: 200 * MIB, bytes: 200 * MIB })).to.equal(false);
      return root.failureAfter({ heapBytes: own, bytes: own }).kind;
    });
    expect(kinds).to.deep.equal(['shortage', 'limit']);
  });

  it('calls no work too large that it has refused during a pause, or that was small', () => {
    const paused = memoryWith({ liveHeapBytes: 400 * MIB });
    expect(paused.root.fits(NOTHING)).to.equal(false);
    Object.assign(paused, { liveHeapBytes: 20 * MIB, garbageBytes: 380 * MIB });
    for (const { root } of [paused, memoryWith({ otherBytes: 849 * MIB })])
      expect([root.fits(buffers(2)), root.failureAfter().kind]).to.deep.equal([false, 'shortage']);
  });

  it('takes the limit of the old generation from the last flag that sets it', () => {
    const flags = ['', '--max-old-space-size=256', '--max-old-space-size=64 --max_old_space_size=128'];
    expect(flags.map((one) => heapLimitOf(one, 448 * MIB) / MIB)).to.deep.equal([448, 256, 128]);
  });
});
