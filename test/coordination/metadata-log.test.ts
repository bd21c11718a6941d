/** The metadata log: what was written is read, and what is not what was written stops whoever reads it. */
import { expect } from 'chai';

import { epoch, partition, slaveId, storeId } from '../../src/common/ids.ts';
import { createMemoryStore } from '../../src/storage/memory/memory-store.ts';
import type { Change } from '../../src/common/store/ordered-store.ts';
import { BrokenStore } from '../../src/common/store/sealed.ts';
import type { SlaveRecord } from '../../src/common/view.ts';
import {
  headChange,
  type ClusterMetadata,
  newMetadata,
  partitionChange,
  readMetadata,
  slaveChange,
} from '../../src/coordination/metadata-log.ts';
import type { Intention } from '../../src/coordination/reconfiguration/situation.ts';
import { CLUSTER_ID } from '../support/fakes/coordinator-bench.ts';
import { configuration, member, SETTINGS, storeOf } from '../support/fakes/slave-bench.ts';

const SETTING = { ...SETTINGS, partitions: 512 };

const SLAVE: SlaveRecord = {
  id: slaveId('a'),
  store: storeOf('a'),
  boot: { count: 7, nonce: 'n' },
  host: 'host',
  port: 1,
  peerPort: 2,
  pid: 3,
  stage: 'alive',
};

const INTENTION: Intention = {
  kind: 'fence',
  epoch: epoch(9),
  ask: [member('a')],
  want: [slaveId('a')],
  without: [],
};

function read(...changes: readonly Change[]): ClusterMetadata | undefined {
  const store = createMemoryStore();
  store.commit(changes, () => undefined);
  store.completeNext();
  return readMetadata(store);
}

describe('a metadata log', () => {
  it('that was never written is none', () => {
    expect(readMetadata(createMemoryStore())).to.equal(undefined);
  });

  it('of a new cluster is read as it was thought of', () => {
    const metadata = newMetadata(CLUSTER_ID, SETTING);
    expect(read(headChange(metadata))).to.deep.equal(metadata);
  });

  it('gives back slaves, configurations and intentions, each partition its own', () => {
    const metadata = newMetadata(CLUSTER_ID, SETTING);
    const head = { ...metadata, lastNumber: epoch(9), failedStores: [storeId('f'.repeat(32))] };
    const found = read(
      headChange(head),
      slaveChange(SLAVE),
      partitionChange(partition(255), { configuration: configuration(3, 'ab') }),
      partitionChange(partition(256), { configuration: configuration(4, 'ba'), intention: INTENTION }),
    );
    expect(found).to.deep.include({ lastNumber: 9, failedStores: head.failedStores, slaves: [SLAVE] });
    expect(found?.configurations.slice(254, 258)).to.deep.equal([
      metadata.configurations[0],
      configuration(3, 'ab'),
      configuration(4, 'ba'),
      metadata.configurations[0],
    ]);
    expect(found?.intentions).to.deep.equal([[256, INTENTION]]);
  });

  it('gives back the ports for reads, and has none for slaves of before there were any', () => {
    const readable = { ...SLAVE, id: slaveId('b'), readPort: 4 };
    const metadata = newMetadata(CLUSTER_ID, SETTING);
    const slaves = read(headChange(metadata), slaveChange(SLAVE), slaveChange(readable))?.slaves;
    expect(slaves?.map(({ readPort }) => readPort)).to.deep.equal([undefined, 4]);
  });

  it('gives back the zones of slaves, and has none for those of before there were any', () => {
    const zoned = { ...SLAVE, id: slaveId('b'), zone: 'rack-1' };
    const metadata = newMetadata(CLUSTER_ID, SETTING);
    expect(read(headChange(metadata), slaveChange(SLAVE), slaveChange(zoned))?.slaves).to.deep.equal([
      SLAVE,
      zoned,
    ]);
  });

  it('forgets an intention with the result', () => {
    const found = read(
      headChange(newMetadata(CLUSTER_ID, SETTING)),
      partitionChange(partition(0), { configuration: configuration(3, 'ab'), intention: INTENTION }),
      partitionChange(partition(0), { configuration: configuration(9, 'a') }),
    );
    expect(found?.intentions).to.deep.equal([]);
  });

  it('is broken when any of its records is (I5)', () => {
    const whole = [
      headChange(newMetadata(CLUSTER_ID, SETTING)),
      slaveChange(SLAVE),
      partitionChange(partition(0), { configuration: configuration(3, 'ab') }),
    ];
    whole.forEach((_, index) => {
      const damaged = whole.map((change, place) =>
        place === index && change.kind === 'put' ? { ...change, value: Buffer.from('nonsense') } : change,
      );
      expect(() => read(...damaged)).to.throw(BrokenStore);
    });
  });
});
