/** Handing over before the end: it is asked for once, waited for within a bound, and never in vain. */
import { expect } from 'chai';

import type { Log } from '../../../src/common/io/log.ts';
import {
  LeadershipTransfer,
  type LeadershipTransferOptions,
} from '../../../src/slave/io/leadership-transfer.ts';

/** No test takes so long. */
const LONG_MS = 60_000;

interface Scene {
  readonly transferLeadership: LeadershipTransfer;
  readonly lines: readonly string[];
  /** How often it was asked for. */
  readonly asked: () => number;
}

function scene(options: Partial<LeadershipTransferOptions> = {}): Scene {
  const lines: string[] = [];
  const note = (text: string): void => void lines.push(text);
  const log: Log = { debug: note, info: note, warn: note, error: note, child: () => log };
  let asked = 0;
  const transferLeadership = new LeadershipTransfer({
    drainTimeoutMs: LONG_MS,
    ask: () => {
      asked += 1;
    },
    mayAsk: () => true,
    log,
    ...options,
  });
  return { transferLeadership, lines, asked: () => asked };
}

const givenUp = (lines: readonly string[]): readonly string[] =>
  lines.filter((line) => line.startsWith('stopping before the drain is complete'));

describe('a leadership transfer before the end', () => {
  it('is asked for, and over when everything is handed over', async () => {
    const { transferLeadership, lines, asked } = scene();
    const end = transferLeadership.finish();
    expect(asked()).to.equal(1);
    transferLeadership.drained();
    expect(await end).to.equal(true);
    expect(givenUp(lines)).to.deep.equal([]);
  });

  it('is over when it is refused, and says why', async () => {
    const { transferLeadership, lines } = scene();
    const end = transferLeadership.finish();
    transferLeadership.stays('it is the last slave');
    expect(await end).to.equal(false);
    expect(givenUp(lines)).to.deep.equal([
      "stopping before the drain is complete; the data stays in this slave's directory: it is the last slave",
    ]);
  });

  it('is over when the coordination server goes away', async () => {
    const { transferLeadership, lines } = scene();
    const end = transferLeadership.finish();
    transferLeadership.alone();
    expect(await end).to.equal(false);
    expect(givenUp(lines)[0]).to.contain('the coordination server cannot be reached');
  });

  it('is over when it takes too long', async () => {
    const { transferLeadership, lines } = scene({ drainTimeoutMs: 1 });
    expect(await transferLeadership.finish()).to.equal(false);
    expect(givenUp(lines)[0]).to.contain('longer than 1 ms');
  });

  it('is not asked for where it is switched off, or nobody is there to hear it', async () => {
    for (const options of [{ drainTimeoutMs: 0 }, { mayAsk: () => false }]) {
      const { transferLeadership, lines, asked } = scene(options);
      expect(await transferLeadership.finish()).to.equal(false);
      expect([asked(), lines]).to.deep.equal([0, []]);
    }
  });

  it('is not asked for where all is handed over already, because an operator wanted it', async () => {
    const { transferLeadership, asked } = scene();
    transferLeadership.drained();
    expect(await transferLeadership.finish()).to.equal(true);
    expect(asked()).to.equal(0);
  });

  it('that nobody has asked for is not given up when the coordination server goes away', () => {
    const { transferLeadership, lines } = scene();
    transferLeadership.alone();
    expect(lines).to.deep.equal([]);
  });

  it('that is over says nothing more: the link that closes behind it is part of the end', async () => {
    const { transferLeadership, lines } = scene();
    const end = transferLeadership.finish();
    transferLeadership.drained();
    await end;
    transferLeadership.alone();
    expect(givenUp(lines)).to.deep.equal([]);
  });
});
