/** What a machine orders and logs while a new cluster chooses its files, against a leader that the test plays. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { type DumpLoad, loadAfter, loadedOfferOf } from '../../../src/common/dump-load.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { digestOf } from '../../../src/server/loading/io/age.ts';
import { loadDump, type Loading } from '../../../src/server/loading/io/dump-loading.ts';

/** `admits`: the leader's verdict on an order. */
function started(path: string | undefined, admits: (next: DumpLoad) => boolean, first?: DumpLoad) {
  let load = first;
  const warnings: string[] = [];
  let onWarning = (): void => undefined;
  const warned = new Promise<void>((resolve) => (onWarning = resolve));
  const write = (line: string): void => {
    warnings.push(line);
    onWarning();
  };
  const done = loadDump({
    id: 'a',
    machines: 1,
    files: { path, arePending: path !== undefined, settle: () => undefined },
    known: () => load,
    watch: () => undefined,
    order: (next: DumpLoad) => {
      // A warning makes the operator mend the leader.
      if (warnings.length === 0 && !admits(next)) return Promise.resolve('not you');
      load = loadAfter(load, next);
      return Promise.resolve(undefined);
    },
    onFilled: () => undefined,
    client: () => ({
      hasData: () => Promise.resolve(false),
      restore: () => Promise.resolve({ isDone: true, said: '' }),
    }),
    signal: new AbortController().signal,
    log: createLog({ format: 'text', level: 'warn', write }),
  } as unknown as Loading);
  return { done, warned, warnings, known: () => load, end: () => (load = { by: 'b', stage: 'over' }) };
}

describe('a machine of a new cluster', () => {
  let dir: string;
  let path: string;
  before(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-loading-'));
    path = join(dir, 'dump.rdb');
    writeFileSync(path, 'keys');
  });
  after(() => rmSync(dir, { recursive: true }));

  it('claims before it has the digest, and stores that even if it is alone', async () => {
    const orders: DumpLoad[] = [];
    const { done, known } = started(path, (next) => orders.push(next) > 0);
    expect(await done).to.equal(true);
    expect(loadedOfferOf(orders[0])?.age).not.to.have.property('digest');
    expect(loadedOfferOf(known())?.age?.digest).to.equal(await digestOf([path]));
  });

  it('logs the way out if the leader refuses it, or the loader does not begin', async () => {
    const offers = [{ by: 'b', age: { savedAt: 1, changedAt: 1, print: 1 } }];
    const refused = started(path, ({ stage }) => stage === 'claimed');
    const bare = started(undefined, () => true, { by: 'b', stage: 'claimed', offers });
    await Promise.all([refused.done, bare.warned]);
    bare.end();
    expect(refused.warnings.join()).to.match(/is refused: not you.*restart all with one/);
    expect(bare.warnings.join()).to.match(/b is to load.*restart all with one/);
  });
});
