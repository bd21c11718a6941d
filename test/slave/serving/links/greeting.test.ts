import { expect } from 'chai';

import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

describe("a gateway's greeting", () => {
  for (const greeting of ['PIAZZA GATEWAY 0123456789abcdef 1', 'PIAZZA READER']) {
    it(`is refused by a slave that it does not mean: ${greeting}`, () => {
      const dispatcher = new SlaveDispatcher();
      const { nonce } = dispatcher.bench.state.config;
      const ours = `${greeting} ${FOR_PROTOCOL}`;
      expect(dispatcher.say(`${ours} FOR=another`, `${ours} FOR=${nonce}`)).to.deep.equal([
        '-ERR this is not the slave that was meant',
        '+OK',
      ]);
    });

    it(`is refused if it states another protocol, or none: ${greeting}`, () => {
      const refusal = '-ERR this server speaks another protocol';
      expect(new SlaveDispatcher().say(greeting, `${greeting} FOR=protocol-99`)).to.deep.equal([
        refusal,
        refusal,
      ]);
    });
  }
});
