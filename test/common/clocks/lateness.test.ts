import { expect } from 'chai';

import { slaveId } from '../../../src/common/ids.ts';
import { instant } from '../../../src/common/time.ts';
import {
  type Lateness,
  noteLate,
  noteSlack,
  OURSELVES,
  slackOf,
} from '../../../src/common/clocks/lateness.ts';

const [s1, s2] = [slaveId('s1'), slaveId('s2')];
const at = instant(10_000);

describe('lateness', () => {
  let lateness: Lateness;

  beforeEach(() => {
    lateness = new Map();
  });

  it('proves nothing once: who was away for a moment is given no more time than others', () => {
    noteLate(lateness, s1, 700, at);
    expect(slackOf(lateness, at, s1)).to.equal(0);
    expect(slackOf(lateness, at)).to.equal(0);
  });

  it('of one slave again and again gives more time to that one alone', () => {
    noteLate(lateness, s1, 700, at);
    noteLate(lateness, s1, 200, at);
    expect(slackOf(lateness, at, s1)).to.equal(800);
    expect(slackOf(lateness, at, s2)).to.equal(0);
  });

  it('of two at about the same time gives more time to all: the machine is busy', () => {
    noteLate(lateness, s1, 700, at);
    noteLate(lateness, OURSELVES, 200, at);
    expect(slackOf(lateness, at, s1)).to.equal(800);
    expect(slackOf(lateness, at, s2)).to.equal(800);
    expect(slackOf(lateness, at)).to.equal(800);
  });

  it('of this server again and again gives more time to all', () => {
    noteLate(lateness, OURSELVES, 300, at);
    noteLate(lateness, OURSELVES, 200, at);
    expect(slackOf(lateness, at, s1)).to.equal(800);
  });

  it('is forgotten in some seconds', () => {
    noteLate(lateness, s1, 400, at);
    noteLate(lateness, s2, 400, at);
    expect(slackOf(lateness, instant(14_000))).to.be.closeTo(800, 1);
    expect(slackOf(lateness, instant(20_000))).to.equal(0);
  });

  it('gives nobody time without end', () => {
    for (const slave of [s1, s2]) noteLate(lateness, slave, 600_000, at);
    expect(slackOf(lateness, at)).to.equal(6_000);
  });

  it('does not count what a quiet machine shows', () => {
    for (const slave of [s1, s2]) noteLate(lateness, slave, 99, at);
    expect(slackOf(lateness, at)).to.equal(0);
  });

  it('takes over the slack that another server reports, within its own bound', () => {
    noteSlack(lateness, 2_000, at);
    expect([slackOf(lateness, at), slackOf(lateness, instant(at + 4_000))]).to.deep.equal([2_000, 1_000]);
    noteSlack(lateness, 1e9, at);
    expect(slackOf(lateness, at)).to.equal(6_000);
  });
});
