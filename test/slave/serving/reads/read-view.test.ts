import { expect } from 'chai';

import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

describe('a slave under slot rules', () => {
  const together = { patterns: ['bull:*:'], databases: [2] };

  it('stores no key of another partition by MOVE or COPY', () => {
    const slave = new SlaveDispatcher({ partitions: 2, together });
    const replies = slave.say('SET f 1', 'MOVE f 2', 'COPY f f DB 2', 'MOVE f 9');
    expect(replies.map((reply) => reply.split(' ')[0])).to.deep.equal([
      '+OK',
      '-CROSSSLOT',
      '-CROSSSLOT',
      ':1',
    ]);
  });
});
