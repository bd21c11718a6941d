import { expect } from 'chai';

import { resolve } from '../../../src/common/config/resolve.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { keepOptions, takeDirectory } from '../../../src/common/metadata-log/io/own-directory.ts';
import { type ClusterSettings, lossEpochOf } from '../../../src/common/view.ts';
import { changesOfStart, initialMetadataOf } from '../../../src/coordination/io/metadata-log-store.ts';
import { MetadataLoader } from '../../../src/coordination/io/metadata-loader.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';

const { config } = resolve('coordination-server', { commandLine: {}, env: {} });
const TAKEOVER = { areOptionsNew: false, isForced: false, warn: expect.fail };

const settingsAfter = (replicas: number, options: object) =>
  initialMetadataOf(
    initialMetadataOf(undefined, { ...config, replicas }, TAKEOVER),
    { ...config, ...options },
    TAKEOVER,
  ).settings;

describe('a server that founds a cluster', () => {
  it('takes maxmemory from its options, also if CONFIG REWRITE has written them', () => {
    const { users } = initialMetadataOf(undefined, { ...config, maxmemoryBytes: 100 }, TAKEOVER);
    expect(users?.maxmemory?.bytes).to.equal(100);
  });
});

describe('a server that takes over', () => {
  it('gives a single machine that has grown to three its replicas', () => {
    expect(settingsAfter(1, { replicas: 3, membersMin: 2 })).to.include({ replicas: 3, membersMinDue: 2 });
  });

  it('gives out no epoch that lost voters may have used, if its quorum was forced', () => {
    const known = initialMetadataOf(undefined, config, TAKEOVER);
    const { lastNumber, lostEpochs } = initialMetadataOf(known, config, { ...TAKEOVER, isForced: true });
    expect(lastNumber).to.be.at.least(1_000_000);
    expect([lastNumber + 9, 9].map((epoch) => lossEpochOf({ epoch }))).to.deep.equal([lastNumber, 0]);
    expect(lossEpochOf({ epoch: 2 ** 32 + 9 }), 'after a forfeit with raft').to.equal(2 ** 32);
    expect(lostEpochs).to.deep.equal([{ after: 0, before: lastNumber }]);
    expect(initialMetadataOf(known, config, TAKEOVER).lastNumber).to.equal(0);
  });

  it('keeps the replicas of a ring that does not follow its machines, also after an edit', () => {
    const edit = { ...TAKEOVER, areOptionsNew: true };
    for (const replicas of [2, 5]) {
      const { settings } = initialMetadataOf(
        initialMetadataOf(undefined, { ...config, replicas }, edit),
        config,
        edit,
      );
      expect([settings.replicas, settings.followsMachines]).to.deep.equal([replicas, undefined]);
    }
  });

  it('keeps what three machines have raised, unless an edit or a forced quorum says otherwise', () => {
    const created = initialMetadataOf(undefined, config, TAKEOVER);
    expect(created.settings).to.include({ replicas: 2, followsMachines: true });
    const raised = { ...created, settings: { ...created.settings, replicas: 3, machinesMin: 2 } };
    const after = (options: object, start = {}) => {
      const { settings } = initialMetadataOf(raised, { ...config, ...options }, { ...TAKEOVER, ...start });
      return [settings.replicas, settings.followsMachines, settings.machinesMin];
    };
    expect(after({})).to.deep.equal([3, true, 2]);
    expect(after({ heartbeatMs: 100 }, { areOptionsNew: true })).to.deep.equal([3, true, 2]);
    expect(after({ replicas: 2 }, { areOptionsNew: true })).to.deep.equal([2, undefined, 2]);
    expect(after({ minCopies: 1 }, { areOptionsNew: true })).to.deep.equal([3, true, undefined]);
    for (const unedited of [{ replicas: 1 }, { replicas: 2 }, { minCopies: 1 }])
      expect(after(unedited)).to.deep.equal([3, true, 2]);
    expect(after({}, { isForced: true })).to.deep.equal([3, true, undefined]);
  });

  it('changes no other number of replicas', () => {
    expect(settingsAfter(2, { replicas: 3, membersMin: 2 }).replicas).to.equal(2);
    expect(settingsAfter(1, { replicas: 3 }).replicas).to.equal(1);
  });
});

type CommandLine = Readonly<Record<string, string>>;

const log = createLog({ format: 'text', level: 'error' });

/** What version 0.5.0 has stored without options, and with `--script-errors keep`. */
const RELEASED_MARK = 'ba84eb300a7b35b50108631ede0006cc1feea5b4b0be203f227a9603aa711176';
const RELEASED_MARK_WITH_KEEP = 'ca4fd839fdded5c87ce9cf48414a133ddfa7b09c2eb11aefc7290970c15f179c';

/** What three machines, and the options of another server, have made of the cluster. */
const RAISED = { replicas: 3, machinesMin: 2, heartbeatMs: 123, scriptErrors: 'keep' } as const;

const configOf = (commandLine: CommandLine) =>
  resolve('coordination-server', { commandLine, env: {} }).config;

describe('options that have the same hash as their defaults', () => {
  let store: MemoryStore;

  function raise(): void {
    const created = initialMetadataOf(undefined, config, TAKEOVER);
    store.commit(changesOfStart({ ...created, settings: { ...created.settings, ...RAISED } }), () => {});
  }

  /** Starts the server, and lets it lead the raised cluster. */
  async function lead(commandLine: CommandLine): Promise<ClusterSettings> {
    const directory = { store, own: await takeDirectory(store) };
    raise();
    const loader = new MetadataLoader({ config: configOf(commandLine), directory, log }, 'server');
    const { settings } = loader.next();
    loader.begun();
    return settings;
  }

  beforeEach(() => (store = createMemoryStore(() => store.completeNext())));

  for (const [option, value, effect] of [
    ['replicas', '2', ({ replicas }: ClusterSettings) => replicas === 2],
    ['min-replicas', '1', ({ machinesMin }: ClusterSettings) => machinesMin === undefined],
    ['script-errors', 'undo', ({ scriptErrors }: ClusterSettings) => scriptErrors === 'undo'],
  ] as const)
    it(`apply --${option} ${value} when it is added, and not at a later takeover`, async () => {
      await lead({});
      expect(await lead({ [option]: value })).to.satisfy(effect);
      expect(await lead({ [option]: value })).to.include(RAISED);
    });

  for (const [commandLine, options] of [
    [{}, RELEASED_MARK],
    [{ replicas: '2' }, RELEASED_MARK],
    [{ 'min-replicas': '1' }, RELEASED_MARK],
    [{ 'script-errors': 'undo' }, RELEASED_MARK],
    [{ 'script-errors': 'keep' }, RELEASED_MARK_WITH_KEEP],
  ] as const)
    it(`are not edited by an upgrade: ${JSON.stringify(commandLine)}`, async () => {
      await takeDirectory(store);
      await keepOptions(store, { options });
      expect(await lead(commandLine)).to.include(RAISED);
    });
});
