/** What a machine orders and logs while a new cluster chooses its files, against a leader that the test plays. */
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { type DumpLoad, loadAfter, loadedOfferOf } from '../../../src/common/dump-load.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { digestOf } from '../../../src/server/loading/io/age.ts';
import { loadDump, type Loading } from '../../../src/server/loading/io/dump-loading.ts';

/** `admits`: the leader's verdict on an order. */
function started(
  path: string | undefined,
  admits: (next: DumpLoad) => boolean,
  { first, loadFrom, machines = 1 }: { first?: DumpLoad; loadFrom?: string; machines?: number } = {},
) {
  let load = first;
  const arePending = path !== undefined;
  const areExpected = arePending || loadFrom !== undefined;
  const warnings: string[] = [];
  let onWarning = (): void => undefined;
  const warned = new Promise<void>((resolve) => (onWarning = resolve));
  const write = (line: string): void => {
    warnings.push(line);
    onWarning();
  };
  const done = loadDump({
    id: 'a',
    machines,
    home: 'HOME',
    files: { path, arePending, areExpected, loadFrom, settle: () => undefined },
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
  const hear = (next: DumpLoad): void => void (load = loadAfter(load, next));
  return { done, warned, warnings, hear, known: () => load, end: () => (load = { by: 'b', stage: 'over' }) };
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
    const bare = started(undefined, () => true, { first: { by: 'b', stage: 'claimed', offers } });
    await Promise.all([refused.done, bare.warned]);
    bare.end();
    expect(refused.warnings.join()).to.match(/is refused: not you/);
    expect(bare.warnings.join()).to.match(/b is to load its files: start it if it is down/);
  });

  it('keeps clients out until the machine of --load-from has come, also without files of its own', async () => {
    const first = { by: 'b', stage: 'claimed', offers: [] } as const;
    const { done, warned, hear, known } = started(undefined, () => true, {
      first,
      loadFrom: 'c',
      machines: 3,
    });
    await warned;
    expect(known()?.stage).to.equal('claimed');
    hear({ by: 'c', stage: 'claimed', offers: [{ by: 'c', age: { savedAt: 1, changedAt: 1, print: 1 } }] });
    hear({ by: 'c', stage: 'loading' });
    expect([await done, known()?.by]).to.deep.equal([false, 'c']);
  });

  it('does not stop an empty cluster for --load-from, if it has no files itself', async () => {
    const { done, known, warnings } = started(undefined, () => true, { loadFrom: 'c', machines: 3 });
    expect([await done, known()]).to.deep.equal([false, undefined]);
    expect(warnings.join()).to.contain('--load-from has no effect');
  });

  it('does not pass over a --load-from that has changed since loading began', async () => {
    const offers = ['a', 'b'].map((by) => ({ by, age: { savedAt: 1, changedAt: 1, print: 1 } }));
    const loader = started(path, () => true, { first: { by: 'a', stage: 'loading', offers }, loadFrom: 'b' });
    expect(await loader.done.catch(String)).to.match(
      /--load-from b comes too late.*files of a.*deletes.*HOME/,
    );
    const other = started(undefined, () => true, {
      first: { by: 'b', stage: 'over', offers },
      loadFrom: 'a',
    });
    await other.done;
    expect(other.warnings.join()).to.contain('--load-from a comes too late');
  });

  for (const chosen of ['a', 'b']) {
    it(`stops if its dump is saved again during the wait, and ${chosen} is chosen`, async () => {
      const { done, warned, hear } = started(path, () => true, { machines: 2 });
      await warned;
      appendFileSync(path, ' and more');
      const age = { savedAt: 1, changedAt: 1, print: 1 };
      hear({ by: 'b', stage: 'claimed', offers: [{ by: 'b', age, loadFrom: chosen }] });
      if (chosen === 'b') hear({ by: 'b', stage: 'loading' });
      expect(await done.catch(String)).to.contain('dump.rdb has changed or gone since this start');
    });
  }
});
