import { expect } from 'chai';

import type { Program } from '../../../src/common/message/control.ts';
import { PROTOCOL } from '../../../src/common/wire/protocol.ts';
import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { CoordinatorBench } from '../../support/fakes/coordinator-bench.ts';

/** So many versions ahead of the coordination server. */
const ahead = (versions: number): { readonly program: Program } => ({
  program: { version: `0.${5 + versions}.0`, protocol: PROTOCOL + versions },
});

function replyTo(bench: CoordinatorBench, name: string, versions: number): string | undefined {
  bench.register(name, ahead(versions));
  bench.persist();
  return bench.sent(name, 'refused').at(-1)?.why;
}

describe('programs of several versions', () => {
  it('may be in one cluster if they are neighbours, and the status tells them', () => {
    const bench = new CoordinatorBench();
    expect([replyTo(bench, 'a', 0), replyTo(bench, 'b', 1)]).to.deep.equal([undefined, undefined]);
    expect(statusOf(bench.state).slaves.map(({ version }) => version)).to.deep.equal(['0.5.0', '0.6.0']);
  });

  it('may not if one is too old for the coordination server, or that for them; they may ask again', () => {
    const bench = new CoordinatorBench();
    const advice = 'upgrade all servers to the version in between first';
    expect(replyTo(bench, 'a', 2)).to.equal(
      `the coordination server is too old for a (version 0.7.0): ${advice}`,
    );
    expect(replyTo(bench, 'b', -2)).to.equal(
      `b (version 0.3.0) is too old for the coordination server: ${advice}`,
    );
    expect(['a', 'b'].map((name) => bench.lastSent(name, 'refused').isFinal)).to.deep.equal([false, false]);
  });

  it('may not if they understand the coordination server, but not each other', () => {
    const bench = new CoordinatorBench();
    expect(replyTo(bench, 'a', -1)).to.equal(undefined);
    expect(replyTo(bench, 'b', 1)).to.contain('a is too old for b (version 0.6.0)');
    // It returns with the next version, and the other one can follow.
    bench.reboot('a');
    expect(replyTo(bench, 'a', 0)).to.equal(undefined);
    bench.register('b', ahead(1));
    bench.persist();
    expect(bench.sent('b', 'registered')).to.have.length(1);
  });
});
