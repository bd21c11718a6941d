/** What all programs are told of the replication protocols, against the protocols themselves. */
import { expect } from 'chai';

import { replicasWith, REPLICATIONS, traits } from '../../../src/common/replication.ts';
import { protocols } from '../../../src/slave/protocols/protocols.ts';

describe('the traits of a replication protocol', () => {
  for (const replication of REPLICATIONS) {
    const protocol = protocols[replication];

    it(`are those that ${replication} has`, () => {
      const { isReadAnywhere, isVotedOn, isMajorityEnough, isSelfGoverned } = traits[replication];
      expect({ isReadAnywhere, isVotedOn, isMajorityEnough, isSelfGoverned }).to.deep.equal({
        isReadAnywhere: protocol.strongReads !== undefined,
        isVotedOn: protocol.voting !== undefined,
        isMajorityEnough: protocol.quorumOf !== undefined,
        isSelfGoverned: protocol.elections !== undefined,
      });
    });

    it(`count as many copies of a write as ${replication} waits for`, () => {
      for (const members of [1, 2, 3, 4, 5, 6, 7])
        expect(replicasWith(replication, members)).to.equal((protocol.quorumOf?.(members) ?? members) - 1);
    });
  }
});
