import { expect } from 'chai';

import { hostForServers } from '../../src/server/bound-host.ts';

const hosts = ['a.example', 'b.example'];
const BIND = ['127.0.0.1', '192.168.0.5', '10.0.0.5'];
const KEPT = ['10.0.0.5', '10.0.0.6'];

describe('the host of bind that gets the ports between servers', () => {
  it('is the one that the list names', () => {
    expect(hostForServers(BIND, { hosts: KEPT, present: KEPT, kept: [] })).to.equal('10.0.0.5');
  });

  it('is the one that DNS gives, before the one that was kept', () => {
    expect(hostForServers(BIND, { hosts, present: ['192.168.0.5'], kept: KEPT })).to.equal('192.168.0.5');
  });

  for (const [what, present] of Object.entries({
    'is silent': [],
    'gives addresses that nobody has': ['10.0.0.101', '10.0.0.102'],
    'gives 127.0.0.1 for another machine': ['127.0.0.1'],
    'gives 127.0.0.1 for all': ['127.0.0.1', '127.0.0.1'],
  }))
    it(`is the one that was kept while DNS ${what}`, () => {
      expect(hostForServers(BIND, { hosts, present, kept: KEPT })).to.equal('10.0.0.5');
    });

  it('is no loopback address behind NAT, although DNS gives one', () => {
    const listed = { hosts, present: ['127.0.0.1'], kept: KEPT };
    expect(hostForServers(['127.0.0.1', '172.17.0.2'], listed)).to.equal('172.17.0.2');
  });

  it('is no loopback address if nothing is known', () => {
    expect(hostForServers(BIND, { hosts, present: [], kept: [] })).to.equal('192.168.0.5');
  });

  it('is a loopback address if all machines have one', () => {
    const loopback = ['127.0.0.1', '127.0.0.1'];
    expect(hostForServers(BIND.toReversed(), { hosts, present: loopback, kept: [] })).to.equal('127.0.0.1');
    expect(hostForServers(BIND.toReversed(), { hosts, present: [], kept: loopback })).to.equal('127.0.0.1');
  });
});
