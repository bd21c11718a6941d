/** The replies to queries by labels, given the series that match. */
import { expect } from 'chai';
import fc from 'fast-check';

import { EMPTY } from '../../../../../src/common/util/empty.ts';
import { labelQueryIn } from '../../../../../src/redis/datatypes/time-series/labels/query.ts';
import { labelReplyOf } from '../../../../../src/redis/datatypes/time-series/labels/replies.ts';
import { SampleList } from '../../../../../src/redis/datatypes/time-series/ranges/sample-list.ts';
import { CommandError } from '../../../../../src/redis/keyspace/command-error.ts';
import { ResultBudget } from '../../../../../src/redis/keyspace/result-budget.ts';
import { argsOf, textOf } from '../../model.ts';

/** Answers a query for a user who may not read the key `secret`. */
function replyTo(line: string, samples: Readonly<Record<string, Buffer>>): string {
  const found = Object.entries(samples).map(([name, packed]) => [Buffer.from(name), EMPTY, packed] as const);
  try {
    return textOf(labelReplyOf(labelQueryIn(argsOf(line)), found, (key) => key !== 'secret'));
  } catch (error) {
    if (error instanceof CommandError) return error.failure.text;
    throw error;
  }
}

describe('the reply to a query by labels', () => {
  it('sorts the series', () => {
    expect(replyTo('TS.QUERYINDEX x=1', { b: EMPTY, a: EMPTY })).to.equal('~["a" "b"]');
  });

  it('leaves out the series without samples only with EXCLUDEEMPTY', () => {
    const list = new SampleList(new ResultBudget());
    list.add(10n, [1]);
    const found = { a: list.packed, b: EMPTY };
    const keysIn = (line: string): string => replyTo(line, found).match(/"\w"/g).join();
    expect(keysIn('TS.MRANGE 0 15 FILTER x=1')).to.equal('"a","b"');
    expect(keysIn('TS.MREVRANGE 0 15 EXCLUDEEMPTY FILTER x=1')).to.equal('"a"');
    expect(replyTo('TS.MRANGE 0 15 EXCLUDEEMPTY FILTER x=1 GROUPBY x REDUCE sum', found)).to.equal(
      'ERR TSDB: EXCLUDEEMPTY is not allowed with GROUPBY',
    );
  });

  it('shows nothing of a key that its user may not read', () => {
    const found = { a: EMPTY, secret: EMPTY };
    expect(replyTo('TS.QUERYINDEX x=1', found)).to.equal('~["a"]');
    expect(replyTo('TS.MGET FILTER x=1', found)).to.match(/^NOPERM/);
  });

  it('is answered or refused, whatever its arguments are', () => {
    const words =
      `- + 0 5 -1 LATEST COUNT AGGREGATION avg min,,max twa EMPTY ALIGN BUCKETTIMESTAMP FILTER_BY_TS
      FILTER_BY_VALUE WITHLABELS SELECTED_LABELS FILTER GROUPBY REDUCE EXCLUDEEMPTY x=1 x=( x!=(1,2) = != x=()`.split(
        /\s+/,
      );
    const some = fc.array(fc.constantFrom(...words), { maxLength: 5 }).map((args) => args.join(' '));
    const property = fc.property(
      fc.constantFrom('TS.MGET', 'TS.MRANGE - +'),
      some,
      some,
      (name, options, rest) => {
        expect(replyTo(`${name} ${options} FILTER x=1 ${rest}`, { a: EMPTY })).to.match(/^(\[|ERR )/);
      },
    );
    fc.assert(property);
  });
});
