/** Every command that Redis 7.0, Valkey 9.1 or Redis 8.8 lists is built, or refused with advice. */
import { expect } from 'chai';

import { commandMetadata } from '../../../src/redis/commands/command-metadata.ts';
import { adviceFor } from '../../../src/redis/commands/refused.ts';
import { isAbsent } from '../../../src/redis/acl/acl-categories.ts';
import { wireOf } from './fake-session.ts';
import { withoutReply } from './without-answer.ts';

describe('a command that Piazza lacks', () => {
  it('is refused with advice, if Valkey has it', () => {
    expect(withoutReply([...commandMetadata.keys()])).to.deep.equal([]);
  });

  it('has no advice any more when it is built', () => {
    expect([...commandMetadata.keys()].filter((name) => !isAbsent(name) && adviceFor(name))).to.deep.equal(
      [],
    );
  });

  it('is refused with the words on which clients fall back, and is not listed', () => {
    expect(wireOf('PSYNC ? -1')).to.match(/^-ERR unknown command 'PSYNC': .*piazza-client backup/);
    expect(wireOf('cluster Forget a')).to.match(/^-ERR unknown subcommand 'Forget': .*piazza-client drain/);
    expect(wireOf('CF.ADD a 1')).to.match(/^-ERR unknown command 'CF.ADD': .*cuckoo filters/);
    expect(wireOf('COMMAND INFO psync cluster|reset')).to.equal('*2 $-1 $-1');
  });

  it('never says that a file was written where none is', () => {
    for (const line of ['BGSAVE', 'BGSAVE SCHEDULE', 'BGREWRITEAOF'])
      expect(wireOf(line)).to.match(/^-ERR unknown command '\w+': a slave writes no dumps.* gateway/);
    expect([wireOf('LASTSAVE'), wireOf('CONFIG GET dbfilename')]).to.deep.equal([':0', '*0']);
  });
});
