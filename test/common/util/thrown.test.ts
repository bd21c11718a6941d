import { expect } from 'chai';

import { codeOf, messageOf } from '../../../src/common/util/thrown.ts';

const refused = (address: string, code = 'ECONNREFUSED'): Error =>
  Object.assign(new Error(`connect ${code} ${address}`), { code });

/** What Node throws if a name has several addresses and none answers. It has the code of the first. */
const unreachable = (...errors: readonly Error[]): Error =>
  Object.assign(new AggregateError(errors), { code: codeOf(errors[0]) });

describe('the message of what was thrown', () => {
  it('is its own', () => {
    expect(messageOf(new Error('no such file'))).to.equal('no such file');
    expect(messageOf('no such file')).to.equal('no such file');
    expect(messageOf(undefined)).to.equal('undefined');
    expect(messageOf(new AggregateError([refused('::1:7000')], 'no server'))).to.equal('no server');
  });

  it('names every address of a name, up to three', () => {
    const two = [refused('::1:7000'), refused('127.0.0.1:7000')];
    expect(messageOf(unreachable(...two))).to.equal(
      'connect ECONNREFUSED ::1:7000; connect ECONNREFUSED 127.0.0.1:7000',
    );
    const five = ['a', 'b', 'c', 'd', 'e'].map((address) => refused(address));
    expect(messageOf(unreachable(...five))).to.equal(
      'connect ECONNREFUSED a; connect ECONNREFUSED b; connect ECONNREFUSED c; 2 more',
    );
  });

  it('is that of the cause if it has none itself', () => {
    const cause = new Error('', { cause: unreachable(refused('::1:7000')) });
    expect(messageOf(new Error('', { cause }))).to.equal('connect ECONNREFUSED ::1:7000');
  });

  it('is never empty', () => {
    expect(messageOf(new TypeError())).to.equal('TypeError');
    expect(messageOf(new AggregateError([]))).to.equal('AggregateError');
  });
});

describe('the code of what was thrown', () => {
  it('is that of the system', () => {
    expect(codeOf(refused('::1:7000'))).to.equal('ECONNREFUSED');
    expect(codeOf(new Error('no such file'))).to.equal(undefined);
    expect(codeOf('ENOENT')).to.equal(undefined);
  });

  it('is that of several errors only if all have it', () => {
    expect(codeOf(unreachable(refused('::1'), refused('127.0.0.1')))).to.equal('ECONNREFUSED');
    expect(codeOf(unreachable(refused('::1'), refused('10.0.0.2', 'EHOSTUNREACH')))).to.equal(undefined);
    expect(codeOf(new AggregateError([]))).to.equal(undefined);
  });
});
