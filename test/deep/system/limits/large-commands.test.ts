/** Commands, transactions and replies of the sizes that bulk loads have, through the gateway. */
import { expect } from 'chai';

import { beginningOf, BulkClient } from '../../../support/clients/bulk-client.ts';
import { ClusterProcesses } from '../../../support/processes/cluster-processes.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

const MIB = 1 << 20;
const VALUE = Buffer.alloc(16 * MIB, 'v');

const many = <Item>(length: number, itemOf: (index: number) => Item): readonly Item[] =>
  Array.from({ length }, (_, index) => itemOf(index));

describe('large commands and replies', () => {
  let cluster: ClusterProcesses;
  let client: BulkClient;

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 2, coordination: ['--request-timeout', '60000'] });
    client = new BulkClient(cluster.ports.port);
  });

  afterEach(async () => {
    expect((await client.ask(['PIAZZA', 'EVENTS'])).toString(), cluster.story).not.to.include(
      'declared-dead',
    );
  });

  after(async () => {
    client?.close();
    await cluster?.end();
  });

  it('a transaction takes a list of 72 MiB away, and all of it arrives', async () => {
    for (let count = 0; count < 9; count += 1) await client.ask(['RPUSH', 'batch', VALUE.subarray(8 * MIB)]);
    const reply = await client.transact([
      ['LRANGE', 'batch', '0', '-1'],
      ['DEL', 'batch'],
    ]);
    expect(beginningOf(reply)).to.equal('*2');
    expect(reply.length).to.be.within(72 * MIB, 73 * MIB);
    expect(await client.tell(['EXISTS', 'batch'])).to.equal(':0');
  });

  it('a read of 80 MiB arrives, and what would take away more than 256 MiB does nothing', async () => {
    await client.ask(['SET', 'large', VALUE]);
    expect((await client.ask(['MGET', ...many(5, () => 'large')])).length).to.be.above(80 * MIB);
    const reply = await client.transact([...many(17, () => ['GET', 'large']), ['DEL', 'large']]);
    expect(beginningOf(reply)).to.match(/^-LIMIT the reply to a write may not exceed 256 MiB/);
    expect(await client.tell(['MGET', ...many(10_000, () => 'large')])).to.match(/^-LIMIT a reply has/);
    expect(await client.tell(['DEL', 'large'])).to.equal(':1');
  });

  it('a transaction has 100,000 commands', async () => {
    const reply = await client.transact(many(100_000, (index) => ['HSET', 'hash', `field:${index}`, 'v']));
    expect(beginningOf(reply)).to.equal('*100000');
    expect(await client.tell(['HLEN', 'hash'])).to.equal(':100000');
  });

  it('a command has a million arguments, also in all partitions', async () => {
    const names = many(1_000_000, (index) => `name:${index}`);
    expect(await client.tell(['RPUSH', 'name:999999', ...names])).to.equal(':1000000');
    expect(await client.tell(['DEL', ...names])).to.equal(':1');
  });
});
