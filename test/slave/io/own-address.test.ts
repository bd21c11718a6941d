/** Whether others can dial a slave where it would tell them to. */
import { expect } from 'chai';

import { parseAddress } from '../../../src/common/address.ts';
import { type Network, unreachableComplaint } from '../../../src/slave/io/own-address.ts';

const names: Readonly<Record<string, string>> = { db1: '10.0.0.1', here: '127.0.1.1', alias: '127.0.0.1' };

const network: Network = {
  addressOf: async (host) => (/^[\d.]+$|:/.test(host) ? host : names[host]),
  ownAddressTowards: async ({ host }) => (host.startsWith('10.') ? '10.0.0.3' : undefined),
};

const USUAL = '127.0.0.1';

interface OwnAddressOptions {
  readonly host?: string;
  readonly advertise?: string;
  readonly coordination: readonly string[];
  readonly typed?: string;
}

const complaint = ({ host = USUAL, advertise = host, coordination, typed = '--id b' }: OwnAddressOptions) =>
  unreachableComplaint(
    { host, advertise, coordination: coordination.flatMap((text) => parseAddress(text) ?? []) },
    typed.split(' '),
    network,
  );

/** The line that it says to type. */
const line = async (options: OwnAddressOptions): Promise<string | undefined> =>
  (await complaint(options))?.split('\n  ')[1];

describe('a slave that would tell others to dial the loop', () => {
  it('is told what to type, as it was typed, with its own address', async () => {
    const typed = '--id b --coordination 10.0.0.1:17000 --port 7001 --dir /var/lib/piazza/b';
    expect(await complaint({ coordination: ['10.0.0.1:17000'], typed })).to.equal(
      '--host 127.0.0.1 can only be reached from this machine, but --coordination 10.0.0.1:17000 is on a network: ' +
        `other machines could not reach this slave. Run:\n  slave-server ${typed} --host 10.0.0.3`,
    );
  });

  it('may if its coordination server is on the loop, too', async () => {
    for (const server of ['127.0.0.1:17000', 'localhost:17000', '[::1]:17000', 'alias:17000'])
      expect(await complaint({ coordination: [server] }), server).to.equal(undefined);
    expect(await complaint({ host: 'localhost', coordination: ['127.0.0.1:17000'] })).to.equal(undefined);
  });

  it('may not if one of several coordination servers is elsewhere', async () => {
    const coordination = ['localhost:17000', 'db1:17000'];
    for (const host of ['127.0.0.1', 'localhost', '::1', '127.3.2.1', 'here'])
      expect(await line({ host, coordination }), host).to.equal('slave-server --id b --host 10.0.0.3');
  });

  it('is left to the coordination server if that has no address yet', async () => {
    expect(await complaint({ coordination: ['unborn:17000'] })).to.equal(undefined);
  });

  it('keeps what is right of what was typed', async () => {
    const coordination = ['10.0.0.1:17000'];
    const any = {
      host: '0.0.0.0',
      advertise: 'localhost',
      typed: '--host 0.0.0.0 --advertise=localhost --id b',
    };
    expect(await line({ ...any, coordination })).to.equal(
      'slave-server --host 0.0.0.0 --id b --advertise 10.0.0.3',
    );
    const loop = { host: '::1', advertise: 'localhost', typed: '--host ::1 --dir /a\u00a0b' };
    expect(await line({ ...loop, coordination })).to.equal(
      "slave-server --dir '/a\u00a0b' --host 10.0.0.3 --advertise 10.0.0.3",
    );
  });

  it('is left to find out its address if the system cannot tell', async () => {
    expect(await line({ coordination: ['192.168.1.1:17000'] })).to.equal(
      'slave-server --id b --host ADDRESS',
    );
  });
});

describe('a slave with an address for others', () => {
  it('is fine, wherever its coordination server is, and whatever its name means here', async () => {
    for (const host of ['10.0.0.3', 'db1', 'unborn'])
      expect(await complaint({ host, coordination: ['10.0.0.1:17000'] }), host).to.equal(undefined);
    // A proxy or a tunnel may stand before what is bound.
    for (const advertise of ['10.0.0.3', 'here'])
      expect(await complaint({ advertise, coordination: ['10.0.0.1:17000'] }), advertise).to.equal(undefined);
  });
});
