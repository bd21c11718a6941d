/** Queries by labels over the partitions of a ring. */
import { expect } from 'chai';
import fc from 'fast-check';

import { Failure, type Reply } from '../../../src/common/reply.ts';
import { EMPTY } from '../../../src/common/util/empty.ts';
import { labelQueryOfRing } from '../../../src/redis/commands/label-queries.ts';
import { SampleList } from '../../../src/redis/datatypes/time-series/ranges/sample-list.ts';
import { ResultBudget } from '../../../src/redis/keyspace/result-budget.ts';
import { argsOf, textOf } from '../datatypes/model.ts';

/** Runs a query on 40 partitions, for a user who may not read the key `secret`. */
function replyTo(line: string, partOf: (partition: number) => Reply): string {
  const query = labelQueryOfRing(argsOf(line), {
    partitions: 40,
    database: 0,
    isVisible: (key) => key !== 'secret',
  });
  for (let replies: readonly Reply[] = []; ;) {
    const { done, value } = query.next(replies);
    if (done === true) return textOf(value);
    replies = value.map(({ partition }) => partOf(partition));
  }
}

const holding =
  (names: Readonly<Record<number, string>>) =>
  (partition: number): Reply =>
    [names[partition] ?? []].flat().map((name) => [Buffer.from(name), EMPTY, EMPTY]);

describe('a query by labels in a ring', () => {
  it('sorts the series of all partitions', () => {
    expect(replyTo('TS.QUERYINDEX x=1', holding({ 0: 'b', 39: 'a' }))).to.equal('~["a" "b"]');
  });

  it('leaves out the series without samples only with EXCLUDEEMPTY', () => {
    const list = new SampleList(new ResultBudget());
    list.add(10n, [1]);
    const partOf = (partition: number): Reply =>
      partition === 0 ? [[Buffer.from('a'), EMPTY, list.packed]] : holding({ 1: 'b' })(partition);
    const keysIn = (line: string): string => replyTo(line, partOf).match(/"\w"/g).join();
    expect(keysIn('TS.MRANGE 0 15 FILTER x=1')).to.equal('"a","b"');
    expect(keysIn('TS.MREVRANGE 0 15 EXCLUDEEMPTY FILTER x=1')).to.equal('"a"');
    expect(replyTo('TS.MRANGE 0 15 EXCLUDEEMPTY FILTER x=1 GROUPBY x REDUCE sum', partOf)).to.equal(
      'ERR TSDB: EXCLUDEEMPTY is not allowed with GROUPBY',
    );
  });

  it('fails if one partition does', () => {
    const lost = new Failure('CLUSTERDOWN lost');
    expect(replyTo('TS.MGET FILTER x=1', (partition) => (partition === 39 ? lost : []))).to.equal(lost.text);
  });

  it('shows nothing of a key that its user may not read', () => {
    const partOf = holding({ 0: 'a', 1: 'secret' });
    expect(replyTo('TS.QUERYINDEX x=1', partOf)).to.equal('~["a"]');
    expect(replyTo('TS.MGET FILTER x=1', partOf)).to.match(/^NOPERM/);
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
        expect(replyTo(`${name} ${options} FILTER x=1 ${rest}`, holding({ 0: 'a' }))).to.match(/^(\[|ERR )/);
      },
    );
    fc.assert(property);
  });
});
