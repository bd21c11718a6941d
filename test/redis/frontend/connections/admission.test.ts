import { expect } from 'chai';

import { Admission, type Applicant } from '../../../../src/redis/frontend/connections/admission.ts';

describe('admission of large commands', () => {
  let admission: Admission;
  let called: string[];
  const named =
    (name: string): Applicant =>
    () =>
      void called.push(name);
  const [a, b, c] = [named('a'), named('b'), named('c')];

  beforeEach(() => {
    admission = new Admission(100);
    called = [];
  });

  it('takes as many as fit, and the others in their order', () => {
    expect([admission.ask(a, 60, 0), admission.ask(b, 60, 0), admission.ask(c, 10, 0)]).to.deep.equal([
      true,
      false,
      false,
    ]);
    admission.leave(a, 1);
    expect([called, admission.hasWaiting]).to.deep.equal([['b', 'c'], false]);
  });

  it('takes one of any size that is alone, and counts what it grows to', () => {
    expect(admission.ask(a, 500, 0)).to.equal(true);
    admission.leave(a, 0);
    admission.ask(b, 10, 0);
    admission.grow(b, 95);
    expect(admission.ask(c, 10, 0)).to.equal(false);
  });

  it('forgets one that leaves while it waits', () => {
    for (const one of [a, b, c]) admission.ask(one, 60, 0);
    admission.leave(b, 0);
    admission.leave(a, 0);
    expect(called).to.deep.equal(['c']);
  });

  it('waits for a slow server much longer', () => {
    for (const one of [a, b]) admission.ask(one, 60, 0);
    admission.take(a);
    admission.expire(119_999);
    expect(called).to.deep.equal([]);
    admission.expire(120_000);
    expect(called).to.deep.equal(['b']);
  });

  it('lets none that is too slow keep the others out', () => {
    for (const one of [a, b, c]) admission.ask(one, 60, 0);
    admission.expire(2_000);
    expect(called).to.deep.equal([]);
    admission.expire(2_001);
    expect(called).to.deep.equal(['b']);
  });
});
