import { expect } from 'chai';

import { CommandNames } from '../../../src/redis/commands/command-names.ts';

describe('the names of commands', () => {
  it('come through a greeting as they are, whatever bytes they have', () => {
    const names = new CommandNames([
      ['config', 'a=b, \xff'],
      ['flushall', ''],
    ]);
    const args = ['FLUSH', ...names.words].map((arg) => Buffer.from(arg));
    expect(CommandNames.among(args).renames).to.deep.equal(names.renames);
    expect(CommandNames.among(args.slice(0, 1)).areReal).to.equal(true);
  });
});
