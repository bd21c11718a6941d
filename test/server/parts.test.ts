/** The line `min-replicas-to-write` of a `redis.conf` is the metadata log's `minCopies`, as in earlier versions. */
import { expect } from 'chai';

import { createLog } from '../../src/common/io/log.ts';
import { keepOptions, takeDirectory } from '../../src/common/metadata-log/io/own-directory.ts';
import { NO_MAXMEMORY } from '../../src/common/maxmemory.ts';
import { changesOfStart } from '../../src/coordination/io/metadata-log-store.ts';
import { fingerprintOf } from '../../src/coordination/io/options-fingerprint.ts';
import { MetadataLoader } from '../../src/coordination/io/metadata-loader.ts';
import type { ClusterMetadata } from '../../src/coordination/metadata-log.ts';
import { directivesIn } from '../../src/server/config/directives.ts';
import { type Setup, setupOf } from '../../src/server/config/setup.ts';
import { type Parts, partsOf } from '../../src/server/parts.ts';
import { createMemoryStore, type MemoryStore } from '../../src/storage/memory/memory-store.ts';

const log = createLog({ format: 'text', level: 'error' });

const GUARD = 'min-replicas-to-write 2';

/** What the last release has stored for three machines with `GUARD`, without and with `maxmemory 100`. */
const RELEASED_MARK = 'b4217ca95ac0481a134f4e6f677ae96100216829f0c8e86bd6e66d7dad421115';
const RELEASED_MARK_WITH_BOUND = 'db2cb46ddf0a09b2ec8f0ed6e34181248722f50d4f94bb35ee3c8fed75113509';

function configOf(...lines: readonly string[]): Setup['config'] {
  const directives = directivesIn('redis.conf', ['servers a b c', ...lines]);
  const setup = setupOf(directives, { env: {}, hash: String, pathOf: () => '/data' });
  return 'complaints' in setup ? expect.fail(setup.complaints.join('\n')) : setup.config;
}

const optionsOf = (...lines: readonly string[]): Parts['coordination'] =>
  partsOf(configOf(...lines), { id: 'a', home: '/d', entry: undefined, secretFile: undefined }).coordination;

function newStore(): MemoryStore {
  const store: MemoryStore = createMemoryStore(() => store.completeNext());
  return store;
}

async function start(store: MemoryStore, ...lines: readonly string[]): Promise<MetadataLoader> {
  const directory = { store, own: await takeDirectory(store) };
  return new MetadataLoader({ config: optionsOf(...lines), directory, log }, 'server');
}

describe('min-replicas-to-write in a file', () => {
  let a: MemoryStore, b: MemoryStore;

  beforeEach(() => ([a, b] = [newStore(), newStore()]));

  function lead(loader: MetadataLoader): ClusterMetadata {
    const metadata = loader.next();
    for (const store of [a, b]) store.commit(changesOfStart(metadata), () => undefined);
    loader.begun();
    return metadata;
  }

  it('has the mark of the last release, so an upgrade changes nothing', () => {
    expect(optionsOf(GUARD).minCopies).to.equal(3);
    expect(fingerprintOf(optionsOf(GUARD), undefined)).to.equal(RELEASED_MARK);
  });

  it("holds for the cluster if only the founder's file has it, whoever leads", async () => {
    const [founder, other] = [await start(a, GUARD), await start(b)];
    expect([founder, other].map((one) => lead(one).settings.minCopies)).to.deep.equal([3, 3]);
  });

  it('does not make the maxmemory of a machine that has joined look edited after an upgrade', async () => {
    await takeDirectory(b);
    await keepOptions(b, { options: RELEASED_MARK_WITH_BOUND });
    lead(await start(a, GUARD, 'maxmemory 5000'));
    expect(lead(await start(b, GUARD, 'maxmemory 100')).users?.maxmemory?.bytes).to.equal(5_000);
  });

  it('reaches the metadata log after CONFIG REWRITE, for a machine with a new directory and for a rollback', async () => {
    const [founder, other] = [await start(a), await start(b)];
    lead(founder);
    await other.noteRewrite({ kind: 'written', settled: { options: NO_MAXMEMORY } });
    expect(lead(await start(b, GUARD)).settings.minCopies).to.equal(3);
  });

  it('leaves --min-replicas 1 as it is if it is 0', () => {
    expect(configOf('min-replicas 1', 'min-replicas-to-write 0').minCopies).to.equal(1);
  });

  it('overrules an earlier line for --min-replicas, as after CONFIG REWRITE', () => {
    for (const name of ['min-replicas', 'min-copies'])
      expect(optionsOf(`${name} 3`, 'min-replicas-to-write 1').minCopies).to.equal(2);
  });
});

describe('the earlier default of script-time-limit', () => {
  const LIMIT = 'script-time-limit 5000';

  it('is a new option if a line asks for it', () => {
    expect(fingerprintOf(optionsOf(GUARD, LIMIT), undefined)).to.not.equal(RELEASED_MARK);
  });
});
