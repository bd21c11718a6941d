/** Who has votes while coordination servers are away, are replaced, and come and go in the list (J15). */
import { expect } from 'chai';

import { ServerGroup } from '../../support/fakes/server-group.ts';

const MACHINES = ['Pa', 'Qb', 'Rc'];

const SHAPES = {
  'three machines': {},
  'three machines with one process each': { isBeside: true },
  'three such processes on one host': { isBeside: true, isOneHost: true },
};

const three = (more = {}): ServerGroup =>
  new ServerGroup({ list: 'PQR', votes: 'PQR', ...more }).start('PaQbRc');

for (const [shape, options] of Object.entries(SHAPES))
  describe(`the votes of ${shape}`, () => {
    it('let any two go on, in whatever order they failed', () => {
      for (const first of MACHINES)
        for (const second of MACHINES.filter((other) => other !== first)) {
          const group = three(options);
          expect(group.kill(first).votes, `without ${first}`).to.equal('PQR');
          expect(group.kill(second).leader).to.equal(undefined);
          expect(group.start(first).votes, `${first} is back, ${second} is not`).to.equal('PQR');
        }
    });

    it('become one each where slaves had taken those of a server', () => {
      expect(three({ ...options, votes: 'PPQab' }).votes).to.equal('PQR');
    });

    it('go to no slave whose server alone is away', () => {
      expect(three(options).kill('R').votes).to.equal('PQR');
    });

    it('pass to an empty directory at the same address', () => {
      const group = three(options).kill('Rc');
      group.addresses.set('X', 'R');
      expect(group.start('Xc').votes).to.equal('PQX');
    });

    it('pass to a server at a new address, before the lists of the others name it', () => {
      const group = three(options).kill('Rc');
      group.list = 'PQS';
      expect(group.start('Sd').votes).to.equal('PQS');
    });

    it('grow from those of one, which leads first wherever it stands in the list', () => {
      for (const old of MACHINES) {
        const server = old.charAt(0);
        const group = three({ ...options, votes: server + old });
        expect([group.reigns, group.votes]).to.deep.equal([[`${server}: own`], 'PQR']);
      }
    });

    it('grow to five', () => {
      const group = three(options);
      group.list = 'PQRST';
      expect(group.start('SdTe').votes).to.equal('PQRST');
    });
  });

describe('a coordination server that is away', () => {
  it('loses its vote when the leader has a list without it', () => {
    const group = three({ isBeside: true }).kill('Rc');
    group.list = 'PQ';
    expect(group.kill('Q').start('Q').kill('P').start('P').votes).to.equal('PPQ');
  });

  it('keeps it although nobody who is there has ever seen it', () => {
    expect(new ServerGroup({ list: 'PQR', votes: 'PQR' }).start('PaQb').votes).to.equal('PQR');
  });

  it('keeps it while another one that is away is replaced', () => {
    const group = new ServerGroup({ list: 'PQRST', votes: 'PQRST' }).start('PQRST').kill('ST');
    group.addresses.set('X', 'T');
    expect(group.start('X').votes).to.equal('PQRSX');
  });

  it('keeps it although others seem to call from its address', () => {
    const group = new ServerGroup({ list: 'PQR', votes: 'PQR', isOneHost: true });
    group.addresses.set('R', 'Q');
    expect(group.start('PQR').kill('R').votes).to.equal('PQR');
  });

  it('costs no other server on its host a vote', () => {
    const group = new ServerGroup({ list: 'PQRST', votes: 'PQRST', isOneHost: true });
    expect(group.start('PQR').votes).to.equal('PQRST');
  });

  it('yields to a server for which there was no room', () => {
    const group = new ServerGroup({ list: 'PQRS', votes: 'PQR', votersMax: 3 }).start('PQRS');
    expect(group.kill('R').votes).to.equal('PQS');
  });

  it('has no second vote', () => {
    const group = new ServerGroup({ list: 'PQR', votes: 'PPQRd' }).start('PQRd');
    expect(group.kill('P').votes).to.equal('PQQRd');
  });

  it('does not keep a dead slave from being replaced', () => {
    const group = new ServerGroup({ list: 'PQR', votes: 'PQRde' }).start('PQRdef');
    expect(group.kill('R').kill('d').votes).to.equal('PQRef');
    expect(group.start('R').kill('Pe').votes).to.match(/^PQ[QR]Rf$/);
  });
});

describe('a new coordination server that is the first in the list', () => {
  it('founds no cluster when a server with a metadata log has been there', () => {
    const group = new ServerGroup({ list: 'PQR', votes: 'Rde' });
    expect(group.start('PR').kill('R').start('Q').reigns).to.deep.equal([]);
  });

  it('leads if the server with the metadata log cannot', () => {
    const group = new ServerGroup({ list: 'PQR', votes: 'Rde' });
    expect(group.start('PQRde').reigns).to.deep.equal(['P: others']);
  });
});

describe('the only coordination server', () => {
  it('shares the metadata log with the slave in its process', () => {
    expect(new ServerGroup({ list: 'P', votes: 'P', isBeside: true }).start('Pa').votes).to.equal('PPa');
  });

  it('takes the vote of a slave that is away', () => {
    expect(new ServerGroup({ list: 'P', votes: 'Pbc' }).start('Pbc').kill('c').votes).to.equal('PPb');
  });
});

describe('a server that has lost its vote and deleted its metadata log', () => {
  it('is sent the metadata log when it gets a vote again', () => {
    const group = new ServerGroup({ list: 'PQR', votes: 'PPQ', released: 'R' }).start('PQ').start('R');
    expect([group.votes, group.hasMetadataLog('R')]).to.deep.equal(['PQR', true]);
  });
});
