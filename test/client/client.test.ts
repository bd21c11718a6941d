import { expect } from 'chai';

import { PiazzaClient } from '../../src/client/client.ts';
import { UsageError } from '../../src/client/errors.ts';
import { fakeServer } from './fake-server.ts';

describe('a call of the library', () => {
  it('sends nothing if an argument is no text, and leaves its neighbours their replies', async () => {
    const server = await fakeServer(([, key]) => ({ reply: Buffer.from(`value of ${key}`) }));
    const client = await PiazzaClient.connect({ addresses: [server.address] });
    try {
      for (const bad of [undefined, null, 60, {}, ['a'], new Uint8Array(5 << 20)]) {
        const calls = [client.getString('a'), client.put('k', bad), client.getString('b')];
        const [before, error, after] = await Promise.all(calls.map((call) => call.catch((thrown) => thrown)));
        expect(error).to.be.instanceOf(UsageError);
        expect([before, after]).to.deep.equal(['value of a', 'value of b']);
      }
      expect(server.heard).to.have.length(12);
      const args = ['GET', 'c'];
      const reply = client.command(args);
      args.length = 0;
      expect(String(await reply)).to.equal('value of c');
      for (const bad of [
        new Array(2),
        'PING',
        ['SUBSCRIBE', 'a', 'b'],
        ['monitor'],
        ['CLIENT', 'REPLY', 'OFF'],
      ])
        expect(await client.command(bad).catch((thrown) => thrown)).to.be.instanceOf(UsageError);
      const connecting = PiazzaClient.connect({ addresses: [server.address], password: 1234 });
      expect(await connecting.catch((thrown) => thrown)).to.be.instanceOf(UsageError);
    } finally {
      await Promise.all([client.close(), server.close()]);
    }
  });
});
