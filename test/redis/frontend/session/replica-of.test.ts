import { expect } from 'chai';

import { wireOf } from '../../commands/fake-session.ts';

describe('a command that asks for what is so already', () => {
  for (const line of ['REPLICAOF NO ONE', 'slaveof no one', 'SCRIPT DEBUG NO'])
    it(`succeeds: ${line}`, () => expect(wireOf(line)).to.equal('+OK'));

  it('is refused if it asks for anything else', () => {
    expect(wireOf('REPLICAOF host 6379')).to.match(/^-ERR Piazza does not replicate.*move-in/);
    expect(wireOf('REPLICAOF host port')).to.equal('-ERR Invalid master port');
    expect(wireOf('SCRIPT DEBUG YES')).to.match(/^-ERR there is no debugger/);
  });
});
