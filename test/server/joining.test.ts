import { expect } from 'chai';

import { joiningOf, parseJoining, placeAfter, type Situation } from '../../src/server/joining.ts';

const [A, B] = ['a.example', 'b.example'].map((host) => ({ host, port: 6379 }));
const HERE: Situation = {
  hostname: 'ip-10-0-0-5',
  interfaces: ['127.0.0.1', '10.0.0.5', '10.0.0.6'],
  candidates: [B, A],
  bind: [],
  advertise: undefined,
};
const JOINED = { entry: 'a.example:6379', address: '10.0.0.5', bound: A.host, hostname: HERE.hostname };

describe('the record of a machine that has joined', () => {
  const recordOf = (bound: string, addresses: readonly string[], bind = [bound]) =>
    joiningOf({ entry: A, bound }, { ...HERE, bind }, (host) => (host === A.host ? addresses : [host]));

  it('has its entry, its address and its host name', () => {
    expect(recordOf(A.host, ['10.0.0.9', '10.0.0.5'], [])).to.deep.equal(JOINED);
  });

  it('has the address of its entry at which it listens', () => {
    expect(recordOf('10.0.0.6', ['10.0.0.5', '10.0.0.6'])?.address).to.equal('10.0.0.6');
    expect(recordOf('0.0.0.0', ['10.0.0.5'])?.address).to.equal('10.0.0.5');
  });

  it('is not made at an address that its entry is not known to have', () => {
    expect(recordOf('10.0.0.6', ['10.0.0.5'])).to.equal(undefined);
    expect(recordOf('0.0.0.0', ['203.0.113.5'])).to.equal(undefined);
  });

  it('has a loopback address only if bind leaves no other choice', () => {
    expect(recordOf(A.host, ['127.0.0.1'], [])).to.equal(undefined);
    expect(recordOf('0.0.0.0', ['127.0.1.1'])).to.equal(undefined);
    expect(recordOf('127.0.0.1', ['127.0.0.1'], ['127.0.0.1', '10.0.0.5'])).to.equal(undefined);
    expect(recordOf('127.0.0.12', ['127.0.0.12'])?.address).to.equal('127.0.0.12');
  });

  it('is read as it was written, and refused if it is damaged', () => {
    expect(parseJoining(JSON.stringify(JOINED))).to.deep.equal(JOINED);
    for (const text of ['', '{"entry', 'null', '7', '{}', JSON.stringify({ ...JOINED, address: 5 })])
      expect(() => parseJoining(text), text).to.throw();
  });
});

describe('a start with a record', () => {
  const placeWith = (changes: Partial<Situation>) => placeAfter(JOINED, { ...HERE, ...changes });

  it('takes it on the same host, whatever else the list has', () => {
    expect(placeWith({})).to.deep.equal({ entry: A, bound: A.host });
    expect(placeWith({ candidates: [A] })?.entry).to.equal(A);
    expect(placeWith({ advertise: 'public.example' })?.entry).to.equal(A);
  });

  it('takes it on a host that has the name and the address of a second entry', () => {
    const hostname = 'b';
    expect(placeAfter({ ...JOINED, hostname }, { ...HERE, hostname })?.entry).to.equal(A);
  });

  it('binds the recorded address, wherever bind has it', () => {
    expect(placeWith({ bind: ['127.0.0.1', '10.0.0.6', '10.0.0.5'] })?.bound).to.equal('10.0.0.5');
    expect(placeWith({ bind: ['127.0.0.1', A.host] })?.bound).to.equal(A.host);
    const all = { ...HERE, bind: ['::*', '0.0.0.0'] };
    expect(placeAfter({ ...JOINED, bound: '0.0.0.0' }, all)?.bound).to.equal('0.0.0.0');
  });

  for (const [what, changes] of Object.entries<Partial<Situation>>({
    'in a copy on a host with the same name': { interfaces: ['127.0.0.1', '10.0.0.7'] },
    'on another host that has got the address': { hostname: 'other' },
    'in a copy on the same host that binds another address': { bind: ['10.0.0.6'] },
    'in a copy on the same host at another port': { candidates: [{ ...A, port: 6380 }] },
    'if the list no longer has the entry': { candidates: [B] },
    'if --advertise names another entry': { advertise: B.host },
    'if --bind names another entry': { bind: [B.host] },
  }))
    it(`leaves it ${what}`, () => {
      expect(placeWith(changes)).to.equal(undefined);
    });

  it('leaves a loopback address when bind has got another one', () => {
    const joining = { ...JOINED, address: '127.0.0.1', bound: '127.0.0.1' };
    expect(placeAfter(joining, { ...HERE, bind: ['127.0.0.1'] })?.entry).to.equal(A);
    expect(placeAfter(joining, { ...HERE, bind: ['127.0.0.1', '10.0.0.5'] })).to.equal(undefined);
  });
});
