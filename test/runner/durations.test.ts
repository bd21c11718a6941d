import { expect } from 'chai';

import { budgetComplaint, converted, GATE_SECONDS_MAX, secondsOf } from './durations.ts';
import { gateFiles } from './files.ts';

const GROWN = 'test/system/cluster/machines.test.ts';

/** A run on a machine that takes `slowness` seconds for one of the table. */
const runAt = (slowness: number, growth = 0) =>
  gateFiles.map((file) => ({ [file]: slowness * (secondsOf([file]) + (file === GROWN ? growth : 0)) }));

describe('the budget of the gate', () => {
  for (const slowness of [0.2, 5]) {
    it(`is kept on a machine that takes ${slowness} times as long`, () => {
      expect(budgetComplaint(converted(runAt(slowness)))).to.equal(undefined);
    });

    it(`is broken by a file that has grown, on a machine that takes ${slowness} times as long`, () => {
      const complaint = budgetComplaint(converted(runAt(slowness, GATE_SECONDS_MAX)));
      expect(complaint).to.include(`${GROWN} has grown by ${GATE_SECONDS_MAX} s`);
    });
  }

  it('is not judged by a few files', () => {
    expect(converted([{ [GROWN]: 9_999 }])).to.equal(undefined);
  });
});
