/** Dead slaves that go by themselves, and a list that any slave can be told, whoever comes. */
import { expect } from 'chai';

import { type SlaveId, slaveId } from '../../../src/common/ids.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { decodeToSlave, encodeControl } from '../../../src/common/message/control-codec.ts';
import type { SlaveRecord } from '../../../src/common/view.ts';
import { MEMBERS_MAX } from '../../../src/common/wire/configuration-check.ts';
import { headChange, newMetadata, slaveChange } from '../../../src/coordination/metadata-log.ts';
import { CLUSTER_ID, CoordinatorBench, founded } from '../../support/fakes/coordinator-bench.ts';
import { cast } from '../../support/fakes/coordinator-scenes.ts';
import { SETTINGS, storeOf } from '../../support/fakes/slave-bench.ts';

const IDS = 1_200;
const MANY = 950;
const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const ONE = { ...SETTINGS, partitions: 1 };

const forgotten = (bench: CoordinatorBench): readonly string[] =>
  bench.state.chronicle.events.filter(({ kind }) => kind === 'forgotten').map(({ text }) => text);

/** A moment, after so long a time in which nothing came. */
function later(bench: CoordinatorBench, ms: number): void {
  const awake = [...bench.beating];
  bench.now += ms;
  for (const name of awake) bench.beat(name);
  bench.wait(2_000);
}

const recordOf = (id: SlaveId): SlaveRecord => ({
  id,
  store: storeOf(id),
  boot: { count: 1, nonce: `${id}.1` },
  host: 'host',
  port: 1,
  peerPort: 2,
  pid: 3,
  stage: 'joining',
});

const records = (count: number): readonly SlaveRecord[] =>
  Array.from({ length: count }, (_, index) => recordOf(slaveId(`pod-${index}`)));

/** The metadata log of a cluster that has seen so many, and has never been given to anybody. */
function diskWith(count: number): MemoryStore {
  const disk = createMemoryStore();
  const head = headChange(newMetadata(CLUSTER_ID, ONE));
  disk.commit([head, ...records(count).map(slaveChange)], () => undefined);
  disk.completeNext();
  return disk;
}

/** Whether a slave that registers now understands what it is told. */
function isWelcome(bench: CoordinatorBench, name: string): boolean {
  bench.register(name);
  bench.persist();
  const [message] = bench.sent(name, 'registered');
  return message !== undefined && decodeToSlave(encodeControl(message)) !== undefined;
}

describe('a dead slave', () => {
  it('that never held anything is forgotten after a minute, with all others of its kind in one event', () => {
    const { bench } = founded('ab');
    for (const name of ['x', 'y', 'z']) {
      // Nobody is given anything before it is heard.
      bench.mute.add(name);
      bench.register(name);
      bench.persist();
      bench.kill(name);
    }
    bench.wait(MINUTE_MS / 2);
    expect([bench.stageOf('x'), forgotten(bench)]).to.deep.equal(['dead', []]);
    later(bench, MINUTE_MS);
    expect(forgotten(bench)).to.deep.equal(['forgot 3 dead slaves whose data is not needed: x, y, z']);
    expect(bench.metadata.slaves.map(({ id }) => id)).to.deep.equal(['a', 'b']);
  });

  it('that held something is forgotten after a day, when others hold it', () => {
    const { bench, owner, copy } = cast('ab');
    bench.kill(copy);
    bench.persist();
    bench.answers(owner);
    bench.persist();
    bench.serves(owner);
    later(bench, DAY_MS / 2);
    expect(bench.stageOf(copy)).to.equal('dead');
    later(bench, DAY_MS / 2);
    expect(forgotten(bench)).to.deep.equal([`forgot 1 dead slave whose data is not needed: ${copy}`]);
  });

  it('that could bring something back is never forgotten', () => {
    const { bench } = founded('a');
    bench.kill('a');
    later(bench, 3 * DAY_MS);
    expect([bench.stageOf('a'), forgotten(bench)]).to.deep.equal(['dead', []]);
  });
});

describe('a cluster to which slaves come under ever new names', () => {
  it('forgets the longest dead before there are too many, and takes the next after a restart, too', () => {
    const bench = new CoordinatorBench({ disk: diskWith(MANY) });
    bench.register('a');
    bench.beating.add('a');
    bench.wait(3 * SETTINGS.failureTimeoutMs);
    for (let index = MANY; index < IDS; index += 1) {
      bench.mute.add(`pod-${index}`);
      bench.register(`pod-${index}`);
      bench.persist();
      bench.kill(`pod-${index}`);
      if (index % 50 === 0) bench.wait(1_050);
    }
    expect(bench.state.view.slaves.size).to.be.below(MEMBERS_MAX);
    expect([bench.stageOf('pod-0'), bench.stageOf(`pod-${IDS - 1}`)]).to.deep.equal([undefined, 'dead']);
    expect(isWelcome(bench, 'next')).to.equal(true);
    expect(isWelcome(bench.restart(), 'another')).to.equal(true);
  });

  it('takes slaves again though its metadata log is from before there was a bound', () => {
    const bench = new CoordinatorBench({ disk: diskWith(IDS) });
    expect(isWelcome(bench, 'a')).to.equal(true);
    expect(bench.metadata.slaves.map(({ id }) => id)).to.deep.equal(['a']);
  });

  it('refuses one more than it can tell of, and says what to do', () => {
    const bench = new CoordinatorBench();
    const slaves = new Map(records(MEMBERS_MAX).map((record) => [record.id, record]));
    bench.state.view = { ...bench.state.view, slaves };
    expect(isWelcome(bench, 'a')).to.equal(false);
    expect(bench.lastSent('a', 'refused').why).to.match(
      /^the cluster has 1000 slaves.*piazza-client forget ID/,
    );
    expect(isWelcome(bench, 'pod-7'), 'one of them').to.equal(true);
  });
});
