/** The books of the nemesis' transfers accept only snapshots with whole transfers. */
import { expect } from 'chai';

import { Books, COUNTERS, type Holdings } from './books.ts';

describe('the books of transfers', () => {
  const books = new Books(1);
  const { counter, from, to, amount } = books.begin(COUNTERS[0], 0);
  books.learn(counter, 1);
  const snapshot = (count: number, debits: number, credits: number): Holdings =>
    new Map(Object.entries({ [counter]: count, [from]: -debits * amount, [to]: credits * amount }));

  it('accept a transfer that is whole or absent', () => {
    expect(books.errorsIn(snapshot(1, 1, 1), books.known)).to.deep.equal([]);
    expect(books.errorsIn(new Map())).to.deep.equal([]);
  });

  it('find half a transfer', () => {
    expect(books.errorsIn(snapshot(1, 1, 0))).to.deep.equal([`${to} is 0, not ${amount}`]);
  });

  it('find a transfer that was made twice, though the total is kept', () => {
    expect(books.errorsIn(snapshot(1, 2, 2))).to.have.length(2);
    expect(books.errorsIn(snapshot(2, 2, 2))).to.have.length(3);
  });

  it('miss an acknowledged transfer', () => {
    expect(books.errorsIn(new Map(), books.known)).to.include(`${counter} is 0, not 1`);
  });
});
