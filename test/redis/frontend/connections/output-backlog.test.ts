import { expect } from 'chai';

import { OutputBacklog } from '../../../../src/redis/frontend/connections/output-backlog.ts';

const KIB = 1024;

const sizes = (pieces: readonly Buffer[]): readonly number[] => pieces.map(({ length }) => length);

describe('backlog', () => {
  it('copies short pieces together, and keeps large ones as they are', () => {
    const backlog = new OutputBacklog();
    const large = Buffer.alloc(100 * KIB, 'l');
    const short = Buffer.from('short');
    backlog.add([short, short]);
    backlog.add([short, large, short]);
    short.fill('x');
    expect(backlog.size).to.equal(100 * KIB + 20);
    const pieces = backlog.take(Infinity);
    expect(pieces[0]?.toString()).to.equal('shortshortshort');
    expect(pieces[1]).to.deep.equal(large);
    expect(pieces[2]?.toString()).to.equal('short');
    expect(pieces).to.have.length(3);
    expect(backlog.size).to.equal(0);
  });

  it('gives as many bytes as are wanted, in order', () => {
    const backlog = new OutputBacklog();
    const pieces = Array.from({ length: 4 }, (_, index) => Buffer.alloc(20 * KIB, `${index}`));
    backlog.add(pieces);
    expect(backlog.take(30 * KIB)).to.deep.equal([pieces[0], pieces[1]?.subarray(10 * KIB)]);
    backlog.add([Buffer.from('last')]);
    expect(backlog.size).to.equal(50 * KIB + 4);
    expect(backlog.take(30 * KIB)).to.deep.equal([pieces[1]?.subarray(10 * KIB), pieces[2]]);
    expect(sizes(backlog.take(Infinity))).to.deep.equal([20 * KIB, 4]);
    expect(backlog.take(1)).to.deep.equal([]);
  });

  it('has few pieces, however short those are that it gets', () => {
    const backlog = new OutputBacklog();
    const sent = Array.from({ length: 50_000 }, (_, index) => Buffer.from(`:${index}\r\n`));
    for (const piece of sent) backlog.add([piece]);
    const pieces = backlog.take(Infinity);
    expect(pieces.length).to.be.at.most(20);
    expect(Buffer.concat(pieces).equals(Buffer.concat(sent))).to.equal(true);
  });
});
