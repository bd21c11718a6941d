import { expect } from 'chai';

import { identityVerdictOf, isMisledToSelf } from '../../../src/coordination/election/server-identity.ts';

const B = { store: 'B', entry: 'b:1' };
const C = { store: 'C', entry: 'c:1' };

/** The server b is dialled, and c is listed too. Returns the verdict, and whether the IP address counts as proven. */
function verdictOf(
  reply: object,
  { b = {}, c = {}, isName = true, isPlausible = true, hasUntried = true } = {},
): string {
  const dialled = { address: { host: 'b', port: 1 }, ...b };
  const servers = { dialled, listed: [dialled, { address: { host: 'c', port: 1 }, ...c }] };
  const notes: string[] = [];
  const verdict = identityVerdictOf(reply, servers, {
    isName,
    noteProven: () => notes.push('proven'),
    notePlausible: () => isPlausible,
    hasUntried: () => hasUntried,
  });
  return [verdict, ...notes].join(', ');
}

describe('the server that answers at a name', () => {
  it('is proven by its entry in the list, also with a new directory', () => {
    expect(verdictOf(B, { b: { expected: 'an earlier store' } })).to.equal('expected, proven');
  });

  it('is dropped for another entry only while the name has a further address', () => {
    expect([verdictOf(C), verdictOf(C, { hasUntried: false })]).to.deep.equal(['misled', 'tolerated']);
  });

  it('stays tolerated until its own name reaches it', () => {
    const b = { store: 'C' };
    expect(verdictOf(C, { b, c: { store: 'C' } })).to.equal('tolerated');
    expect(verdictOf(C, { b, c: { store: 'C', link: {} } })).to.equal('misled');
  });

  it('is recognised by its store id if it sends no entry', () => {
    const known = { b: { expected: 'B' }, c: { expected: 'C' } };
    expect(verdictOf({ store: 'B' }, known)).to.equal('expected, proven');
    expect(verdictOf({ store: 'C' }, known)).to.equal('misled');
  });

  it('is judged by the DNS cache if nothing is known of it', () => {
    expect(verdictOf({ store: 'X' })).to.equal('expected');
    expect(verdictOf({ store: 'X' }, { isPlausible: false })).to.equal('misled');
  });
});

describe('the server that answers at an IP address', () => {
  it('is not judged by its entry', () => {
    expect(verdictOf(C, { isName: false })).to.equal('expected');
  });
});

describe('a link that reaches this server itself', () => {
  it('is misled only by the name of another listed server, once this server knows its own entry', () => {
    const isMisled = (dialled: number, own: number, isName = true) =>
      isMisledToSelf({ dialled, own }, { isName });
    expect(isMisled(1, 0)).to.equal(true);
    expect([isMisled(1, 0, false), isMisled(0, 0), isMisled(1, -1), isMisled(-1, 0)]).to.not.include(true);
  });
});
