import { expect } from 'chai';

import { keyspaceOf, sumOfKeyspaces } from '../../../src/transfer/remote/keyspace.ts';
import type { Args } from '../../../src/client/args.ts';
import { Failure, OK, type Reply } from '../../../src/common/reply.ts';

/** The counts by database, or the complaint. `sizes`: of each database that the server has. */
async function countsOf(sizes: readonly number[], info = {}, forbidden = ''): Promise<object | string> {
  let selected = 0;
  const answer = ([name, arg]: Args): Reply => {
    if (name === forbidden) return new Failure('NOPERM no');
    if (name === 'DBSIZE') return sizes[selected];
    if (Number(arg) >= sizes.length) return new Failure('ERR DB index is out of range');
    selected = Number(arg);
    return OK;
  };
  const found = await keyspaceOf({
    name: 'old',
    ask: (args) => Promise.resolve(answer(args)),
    info: () => Promise.resolve(new Map<string, string>(Object.entries(info))),
  }).catch(({ message }: Error) => message);
  expect(selected).to.equal(0);
  if (typeof found === 'string') return found;
  return Object.fromEntries(Array.from(found, ([number, { keys }]) => [number, keys]));
}

describe('the keyspace of a Redis', () => {
  it('is what INFO lists', async () => {
    expect(await countsOf([], { db0: 'keys=2,expires=1' }, 'DBSIZE')).to.deep.equal({ 0: 2 });
    expect(await countsOf([0, 3], { db1: 'keys=3,expires=0' }, 'SELECT')).to.deep.equal({ 1: 3 });
  });

  it('is counted if INFO lists nothing, or leaves out database 0', async () => {
    const sizes = Array.from({ length: 40 }, (_, number) => (number % 19 === 0 ? number : 0));
    expect(await countsOf(sizes)).to.deep.equal({ 19: 19, 38: 38 });
    expect(await countsOf([5, 3], { db1: 'keys=3' })).to.deep.equal({ 0: 5, 1: 3 });
  });

  for (const forbidden of ['DBSIZE', 'SELECT'])
    it(`is not taken for empty if ${forbidden} is forbidden as well`, async () => {
      expect(await countsOf([0, 1], {}, forbidden)).to.match(/^old does not tell which databases have keys/);
    });

  it('has an unknown number of expiring keys if one master does not tell it', () => {
    const masters = [1, undefined, 2].map((expiring) => new Map([[0, { keys: 2, expiring }]]));
    expect(sumOfKeyspaces(masters).get(0)).to.deep.equal({ keys: 6, expiring: undefined });
  });
});
