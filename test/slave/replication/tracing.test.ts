import { expect } from 'chai';

import { emptyHistogram } from '../../../src/common/histogram.ts';
import { NO_WRITES } from '../../../src/common/message/trace.ts';
import { instant } from '../../../src/common/time.ts';
import {
  follow,
  noteCommitted,
  noteHeld,
  type Samples,
  type Trace,
  type Traced,
} from '../../../src/slave/replication/tracing.ts';
import { cluster, configuration, K1 } from '../../support/fakes/slave-bench.ts';

describe('the sampled time of writes', () => {
  for (const idle of [`INCR ${K1}`, `SETNX ${K1} other`])
    it(`does not include the quiet time after ${idle}, which logs nothing`, () => {
      const [a] = cluster(configuration(3, 'a'), {}, 'a');
      for (const command of [`SET ${K1} abc`, idle, `SET ${K1} abd`]) {
        a.run(command);
        a.wait(100);
      }
      expect(a.state.host.samples.times).to.include({ writes: 2, committedUs: 0 });
    });
});

const logged = (seq: number) => ({ seq, isLogged: true });

describe('a traced write', () => {
  let samples: Samples;
  let traced: Traced[];

  beforeEach(() => {
    samples = { times: NO_WRITES, durations: emptyHistogram(), next: instant(0) };
    traced = [];
  });

  it('tells when its entry was held and committed, since it came', () => {
    const trace: Trace = { since: instant(10), marks: [] };
    follow(traced, { trace, at: instant(10) }, logged(5), { now: instant(11), samples });
    noteHeld(traced, 'b has it', 4, instant(12));
    noteHeld(traced, 'b has it', 7, instant(13));
    noteHeld(traced, 'b has it', 8, instant(14));
    noteCommitted(traced, 5, { now: instant(15), samples });
    expect(trace.marks).to.deep.equal([
      { what: 'in its log', ms: 1 },
      { what: 'b has it', ms: 3 },
      { what: 'committed', ms: 5 },
    ]);
    expect([traced, samples.times]).to.deep.equal([[], NO_WRITES]);
  });

  it('counts as a sample if nobody asked for it, one every 50 ms', () => {
    follow(traced, { at: instant(10) }, logged(5), { now: instant(11), samples });
    follow(traced, { at: instant(60) }, logged(6), { now: instant(60), samples });
    expect(traced).to.have.length(1);
    noteHeld(traced, 'on its disk', 5, instant(13));
    noteCommitted(traced, 5, { now: instant(15), samples });
    expect(samples.times).to.deep.equal({ writes: 1, loggedUs: 1_000, storedUs: 3_000, committedUs: 5_000 });
  });

  it('is not followed behind many others, and takes no room', () => {
    for (let seq = 1; seq <= 40; seq += 1)
      follow(traced, { trace: { since: instant(0), marks: [] }, at: instant(0) }, logged(seq), {
        now: instant(1),
        samples,
      });
    expect(traced).to.have.length(16);
  });
});
