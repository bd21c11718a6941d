/** Options, CONFIG SET and CONFIG REWRITE at three servers: the later change of `maxmemory` wins. */
import { expect } from 'chai';

import { resolve } from '../../../src/common/config/resolve.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { keepOptions, takeDirectory } from '../../../src/common/metadata-log/io/own-directory.ts';
import {
  changedMaxmemory,
  type Maxmemory,
  type MaxmemoryChange,
  NO_MAXMEMORY,
} from '../../../src/common/maxmemory.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';
import { changesOfStart } from '../../../src/coordination/io/metadata-log-store.ts';
import { MetadataLoader } from '../../../src/coordination/io/metadata-loader.ts';
import { readMetadata, usersChange, type UsersRecord } from '../../../src/coordination/metadata-log.ts';
import { withMaxmemoryOptions } from '../../../src/coordination/settings/maxmemory.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';

const log = createLog({ format: 'text', level: 'error' });
const { config: PRESET } = resolve('coordination-server', { commandLine: {}, env: {} });
const coordination = [1, 2, 3].map((port) => ({ host: 'localhost', port }));

const quorumStatus = (bytes: number): Maxmemory => ({ bytes, policy: 'noeviction' });
const evicting = (bytes: number): Maxmemory => ({ bytes, policy: 'allkeys-lru' });

class Machine {
  readonly store: MemoryStore = createMemoryStore(() => this.store.completeNext());
  file = quorumStatus(1);
  heartbeatMs = PRESET.heartbeatMs;
  loader!: MetadataLoader;

  async start(edit: MaxmemoryChange = {}): Promise<void> {
    this.file = changedMaxmemory(this.file, edit);
    const { store, heartbeatMs, file } = this;
    const config = {
      ...PRESET,
      coordination,
      heartbeatMs,
      maxmemoryBytes: file.bytes,
      maxmemoryPolicy: file.policy,
    };
    const directory = { store, own: await takeDirectory(store) };
    this.loader = new MetadataLoader({ config, directory, log }, 'server');
  }
}

describe("a server's declaration of users", () => {
  it('is sent only when its revision is durable', async () => {
    const store = createMemoryStore();
    const taken = takeDirectory(store);
    store.completeNext();
    const loader = new MetadataLoader(
      { config: PRESET, directory: { store, own: await taken }, log },
      'server',
    );
    const seen: unknown[] = [];
    const declare = (): void => void seen.push(loader.declarations.own.serial);
    const declarer = loader.declarerAmong({ declare, askToReread: () => expect.fail('it asks') });
    void declarer.kept.then(() => seen.push('kept'));
    const noted = declarer.note({ kind: 'edited', users: { kind: 'set', name: 'default', words: ['off'] } });
    await Promise.resolve();
    expect([seen, loader.declarations.own.serial]).to.deep.equal([[], 0]);
    while (store.pending > 0) store.completeNext();
    await noted;
    expect(seen).to.deep.equal(['kept', 1]);
  });
});

describe('maxmemory at three servers', () => {
  let a: Machine, b: Machine, c: Machine;

  function commit(changes: readonly Change[]): void {
    for (const { store } of [a, b, c]) store.commit(changes, () => undefined);
  }

  const record = (): UsersRecord => readMetadata(a.store)?.users ?? expect.fail('there is no record');
  const inForce = (): Maxmemory => record().maxmemory ?? NO_MAXMEMORY;

  /** Returns what is in force then. */
  function lead({ loader }: Machine): Maxmemory {
    commit(changesOfStart(loader.next()));
    loader.begun();
    return inForce();
  }

  /** These standbys hear the leader, which takes their edits. */
  async function follow(...machines: readonly Machine[]): Promise<void> {
    for (const { loader } of machines)
      await loader.handOver(record(), (edit) => {
        commit([usersChange(withMaxmemoryOptions(record(), edit) ?? record())]);
        return Promise.resolve(true);
      });
  }

  /** The order is lost, or the leader does not know its kind. */
  const followInVain = ({ loader }: Machine): Promise<void> =>
    loader.handOver(record(), () => Promise.resolve(false));

  function set(change: MaxmemoryChange): void {
    const maxmemory = changedMaxmemory(inForce(), change);
    commit([usersChange({ ...record(), version: record().version + 1, maxmemory })]);
  }

  const step = ({ loader }: Machine, kind: 'writing' | 'written'): Promise<void> =>
    loader.noteRewrite({ kind, settled: { options: inForce(), writtenAt: record().version } });

  async function rewrite(...machines: readonly Machine[]): Promise<void> {
    for (const machine of machines) {
      await step(machine, 'writing');
      machine.file = inForce();
      await step(machine, 'written');
    }
  }

  const startAll = (edit?: MaxmemoryChange) => Promise.all([a, b, c].map((one) => one.start(edit)));

  beforeEach(async () => {
    [a, b, c] = [new Machine(), new Machine(), new Machine()];
    await startAll();
    lead(a);
  });

  describe('after CONFIG REWRITE', () => {
    beforeEach(() => set(evicting(3)));

    it('stays as it was set later, whoever restarts and leads', async () => {
      await rewrite(a, b, c);
      set({ bytes: 10 });
      await startAll();
      for (const one of [b, c, a]) expect(lead(one)).to.deep.equal(evicting(10));
    });

    it('stays if a machine was away, and has written other values', async () => {
      await rewrite(a, b);
      set({ bytes: 7 });
      await c.start();
      await rewrite(c);
      set({ bytes: 10 });
      for (const one of [a, b, c]) one.heartbeatMs += 1;
      await startAll();
      for (const one of [c, a, b]) expect(lead(one)).to.deep.equal(evicting(10));
    });

    it('stays if a machine that was away leads before it writes', async () => {
      await startAll({ bytes: 2 });
      lead(a);
      set({ bytes: 10 });
      await rewrite(a, b);
      await c.start();
      expect(lead(c)).to.deep.equal(evicting(10));
    });

    it('stays if a machine has never led with the options that it still runs with', async () => {
      await b.start({ bytes: 2 });
      await rewrite(a, b, c);
      set({ bytes: 10 });
      expect(lead(b)).to.deep.equal(evicting(10));
    });

    it('follows only the option that is edited', async () => {
      await rewrite(a, b, c);
      set({ bytes: 10 });
      await startAll({ policy: 'volatile-ttl' });
      expect(lead(b)).to.deep.equal({ bytes: 10, policy: 'volatile-ttl' });
    });

    it('follows files that are put back, each time and only once', async () => {
      for (let round = 0; round < 2; round += 1) {
        await rewrite(a, b, c);
        await startAll(quorumStatus(1));
        expect(lead(a)).to.deep.equal(quorumStatus(1));
        set(evicting(3));
        expect(lead(b)).to.deep.equal(evicting(3));
      }
    });

    it('follows a policy that is put back after an edit of the bound', async () => {
      await rewrite(a, b, c);
      await startAll({ bytes: 4 });
      lead(a);
      await startAll({ policy: 'noeviction' });
      expect(lead(b)).to.deep.equal(quorumStatus(4));
    });

    it('follows an edit back to what was written', async () => {
      await rewrite(a, b, c);
      await startAll({ bytes: 2 });
      lead(a);
      await follow(b, c);
      await startAll({ bytes: 3 });
      expect(lead(b)).to.deep.equal(evicting(3));
    });

    for (const isReplaced of [false, true])
      it(`stays after a crash just ${isReplaced ? 'after' : 'before'} the file is replaced`, async () => {
        await step(b, 'writing');
        await b.start(isReplaced ? inForce() : {});
        set({ bytes: 10 });
        await b.start();
        expect(lead(b)).to.deep.equal(evicting(10));
        await b.start(isReplaced ? quorumStatus(1) : evicting(3));
        expect(lead(b)).to.deep.equal(b.file);
      });

    it('follows an operator who writes what it has failed to write', async () => {
      await step(b, 'writing');
      await b.loader.noteRewrite({ kind: 'failed' });
      set({ bytes: 10 });
      await b.start(evicting(3));
      expect(lead(b)).to.deep.equal(evicting(3));
    });

    it('follows only the edited policy of a machine with a new directory and an old file', async () => {
      await rewrite(a, b, c);
      set({ bytes: 10 });
      await keepOptions(c.store, { settled: { options: c.file } });
      await c.start({ policy: 'volatile-ttl' });
      await follow(c);
      expect(lead(c)).to.deep.equal({ bytes: 10, policy: 'volatile-ttl' });
    });

    it('leaves other options counted, or new, as they were', async () => {
      c.heartbeatMs += 1;
      await c.start();
      await rewrite(a, b, c);
      await startAll();
      for (const one of [c, b]) {
        lead(one);
        expect(readMetadata(a.store)?.settings.heartbeatMs).to.equal(c.heartbeatMs);
      }
    });
  });

  describe('when only the standbys restart with an edit', () => {
    beforeEach(() => Promise.all([b, c].map((one) => one.start({ bytes: 500 }))));

    it('follows it at once, and keeps a later CONFIG SET over every failover and restart', async () => {
      await follow(b, c);
      expect(inForce()).to.deep.equal(quorumStatus(500));
      set({ bytes: 4_000 });
      expect(lead(b)).to.deep.equal(quorumStatus(4_000));
      await startAll();
      for (const one of [c, a, b]) expect(lead(one)).to.deep.equal(quorumStatus(4_000));
    });

    it('keeps the later edit of another server over a failover and a restart', async () => {
      await follow(b, c);
      await c.start({ bytes: 600 });
      await follow(c);
      await b.start();
      expect(lead(b)).to.deep.equal(quorumStatus(600));
    });

    it('follows it at the next try if the order is lost, also after a crash', async () => {
      await followInVain(b);
      await b.start();
      await followInVain(b);
      await follow(b);
      expect(inForce()).to.deep.equal(quorumStatus(500));
    });

    it('keeps a CONFIG SET that comes between a lost order and a failover', async () => {
      await followInVain(b);
      set({ bytes: 4_000 });
      expect(lead(b)).to.deep.equal(quorumStatus(4_000));
    });

    it('keeps a CONFIG SET that comes between two tries, also over a restart', async () => {
      await followInVain(b);
      set({ bytes: 4_000 });
      await follow(b);
      await b.start();
      expect(lead(b)).to.deep.equal(quorumStatus(4_000));
    });

    it('follows it although the other option is set between two tries', async () => {
      await followInVain(b);
      set({ policy: 'allkeys-lru' });
      await follow(b);
      expect(inForce()).to.deep.equal(evicting(500));
    });
  });

  for (const bytes of [2, 1])
    it(`follows two edits of all files, the second to ${bytes}, although different servers lead`, async () => {
      await startAll(evicting(1));
      expect(lead(a)).to.deep.equal(evicting(1));
      await follow(b, c);
      await startAll(quorumStatus(bytes));
      expect(lead(b)).to.deep.equal(quorumStatus(bytes));
    });

  it('follows the second edit at a server that has missed the first', async () => {
    await a.start(evicting(1));
    lead(a);
    await startAll(quorumStatus(2));
    lead(b);
    await follow(a, c);
    expect(inForce()).to.deep.equal(quorumStatus(2));
  });

  it('follows an edit of all files once, however late a server restarts', async () => {
    await a.start({ bytes: 2 });
    expect(lead(a)).to.deep.equal(quorumStatus(2));
    set({ bytes: 5 });
    await b.start({ bytes: 2 });
    expect(lead(b)).to.deep.equal(quorumStatus(5));
  });

  it('stays if only the options of another server were edited', async () => {
    await a.start({ bytes: 2 });
    lead(a);
    b.heartbeatMs += 1;
    await b.start();
    expect(lead(b)).to.deep.equal(quorumStatus(2));
  });

  it('goes by the marks and the record of earlier versions', async () => {
    commit([usersChange({ ...record(), maxmemory: quorumStatus(5), maxmemoryOptions: quorumStatus(2) })]);
    for (const { store } of [a, b, c]) await keepOptions(store, { settled: undefined });
    await Promise.all([a.start(), b.start({ bytes: 2 }), c.start({ bytes: 3 })]);
    expect([a, b, c].map(lead)).to.deep.equal([5, 5, 3].map(quorumStatus));
  });
});
