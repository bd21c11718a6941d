import { expect } from 'chai';

import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

describe("a gateway's greeting", () => {
  for (const greeting of ['GATEWAY 0123456789abcdef 1', 'READER'])
    it(`is refused by a slave that it does not mean: ${greeting}`, () => {
      const dispatcher = new SlaveDispatcher();
      const { nonce } = dispatcher.bench.state.config;
      expect(
        dispatcher.say(`PIAZZA ${greeting} FOR=another`, `PIAZZA ${greeting} FOR=${nonce}`),
      ).to.deep.equal(['-ERR this is not the slave that was meant', '+OK']);
    });
});
