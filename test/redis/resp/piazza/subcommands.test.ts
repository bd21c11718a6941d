import { expect } from 'chai';

import {
  isForClients,
  piazzaSubcommandOf,
  piazzaSubcommands,
} from '../../../../src/redis/resp/piazza/subcommands.ts';

describe('the table of PIAZZA', () => {
  it('finds each row in any case of letters, and nothing else', () => {
    for (const row of piazzaSubcommands) {
      expect(piazzaSubcommandOf(Buffer.from(row.name))).to.equal(row);
      expect(piazzaSubcommandOf(row.name.toUpperCase())).to.equal(row);
    }
    for (const arg of ['', 'constructor', '__proto__', 'status '])
      expect(piazzaSubcommandOf(arg)).to.equal(undefined);
  });

  it('keeps strangers from all that is not for clients', () => {
    const open = piazzaSubcommands.filter((row) => !isForClients(row) && row.isInternal !== true);
    expect(open).to.deep.equal([]);
  });

  it('checks the permission of a wrapped command at the place that the syntax shows', () => {
    for (const { syntax, wrapsFrom } of piazzaSubcommands.filter((row) => row.wrapsFrom !== undefined))
      expect(wrapsFrom, syntax).to.equal(2 + syntax.split(' ').indexOf('command'));
  });
});
