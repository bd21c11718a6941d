import { expect } from 'chai';

import type { Context } from '../../../src/transfer/context.ts';
import { statusOf } from '../../../src/cli/run-errors.ts';
import { AbortedError, type PiazzaError } from '../../../src/client/errors.ts';
import { endMove } from '../../../src/transfer/move/commit.ts';
import type { Args } from '../../../src/client/args.ts';

/** The exit status and the message, if the cluster falls silent at the command with so many arguments. */
function failureAt(length: number): Promise<string> {
  const command = (args: Args) =>
    args.length === length ? Promise.reject(new AbortedError(true)) : Promise.resolve(['m1', 'in']);
  const cluster = { status: () => Promise.resolve({ partitions: 1 }), command };
  const context = { cluster, call: {}, world: { monotonicMs: () => 0 } } as unknown as Context; // It uses no more.
  return endMove(context, 'm1', 1_000).then(
    String,
    (error: PiazzaError) => `${statusOf(error)} ${error.message}`,
  );
}

describe('the commit of a cut-over', () => {
  it('has not happened if the cluster is silent before it is sent', async () => {
    expect(await failureAt(['PIAZZA', 'MOVE'].length)).to.equal('1 the cluster has not answered in time');
  });

  it('has an unknown outcome if its reply is lost, and says how to find out', async () => {
    expect(await failureAt(['PIAZZA', 'MOVE', 'END', 'm1'].length)).to.match(
      /^4 it is not known whether .* PIAZZA MOVE shows m1 as ended/,
    );
  });
});
