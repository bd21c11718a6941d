import { expect } from 'chai';
import fc from 'fast-check';

import { RefusedError, UnreachableError } from '../../../src/client/errors.ts';
import { KeyBacklog } from '../../../src/transfer/scan/backlog.ts';
import { type MoverDeps, ScanMover } from '../../../src/transfer/scan/mover.ts';
import { below } from '../../../src/common/util/prng.ts';
import { ScanScene } from '../../support/fakes/scan-ends.ts';

function started(scene: ScanScene, more: Partial<MoverDeps> = {}) {
  const lines: string[] = [];
  const { open, world } = scene;
  const mover = new ScanMover({
    open,
    world,
    isSkipped: () => false,
    say: (line) => lines.push(line),
    ...more,
  });
  const end = new AbortController();
  const running = mover.run(end.signal);
  const stop = (): Promise<void> => {
    end.abort();
    return running;
  };
  return { mover, lines, running, stop };
}

const errorOf = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => undefined,
    (error: unknown) => error,
  );

/** What a client of the source does, or what happens to the link. */
function disturb(scene: ScanScene): void {
  const pick = (limit: number): number => below(scene.random, limit);
  const [database, key, dice] = [pick(3), `${pick(3) === 0 ? 'stream' : 'key'}${pick(8)}`, pick(100)];
  const isStream = key.startsWith('stream') && scene.source.has(`${database} ${key}`);
  if (dice < 1) scene.flush();
  else if (dice < 3) scene.cut();
  else if (dice < 5) scene.libraries.source = [`library ${scene.writes}`];
  else scene.write(database, key, dice < 25 ? 'delete' : dice < 50 && isStream ? 'unreported' : 'set');
}

describe('the scan mover', () => {
  it('has copied all before each catchUp, through cut links, flushes, restarts and too many reports', async () => {
    const law = fc.asyncProperty(fc.nat(), fc.constantFrom(500, 2_000, 1 << 20), async (seed, bytesMax) => {
      const scene = new ScanScene(seed);
      let move = started(scene, { backlog: new KeyBacklog(bytesMax) });
      const sights: (readonly [unknown, unknown, ScanScene['libraries']])[] = [];
      for (let turn = 0; turn < 4; turn += 1) {
        for (let left = below(scene.random, 40); left > 0; left -= 1)
          await scene.pass().then(() => disturb(scene));
        if (below(scene.random, 4) === 0) {
          await move.stop();
          move = started(scene, { backlog: new KeyBacklog(bytesMax) });
        } else {
          await (turn % 2 === 0 ? move.mover.catchUp() : move.mover.finish());
          sights.push(structuredClone([scene.target, scene.source, scene.libraries]));
        }
      }
      await move.stop();
      for (const [target, source, libraries] of sights)
        expect([target, libraries.target]).to.deep.equal([source, libraries.source]);
    });
    await fc.assert(law);
  });

  it('copies a busy key once a round, and no stream again that is as it was', async () => {
    const scene = new ScanScene(1);
    scene.write(0, 'stream');
    const { mover, stop } = started(scene);
    await mover.catchUp();
    scene.copies = 0;
    for (let count = 0; count < 1_000; count += 1) scene.write(0, 'counter');
    await mover.finish();
    await stop();
    expect(scene.target).to.deep.equal(scene.source);
    expect(scene.copies).to.be.within(1, 2);
    expect(mover.mayKeepExpired).to.equal(false);
  });

  it('leaves out skipped keys, whether they are found or reported', async () => {
    const scene = new ScanScene(2);
    for (const key of ['cache:1', 'user:1']) scene.write(0, key);
    const { mover, stop } = started(scene, { isSkipped: (key) => key.startsWith('cache:') });
    await mover.catchUp();
    scene.write(0, 'cache:2');
    await mover.finish();
    await stop();
    expect([...scene.target.keys()]).to.deep.equal(['0 user:1']);
  });

  it('says once why it scans again', async () => {
    const scene = new ScanScene(3);
    scene.write(0, 'key');
    const { mover, lines, stop } = started(scene);
    await mover.catchUp();
    scene.cut();
    await mover.catchUp();
    await stop();
    expect(lines).to.deep.equal(['the link was cut; both sides will be scanned again']);
    expect(mover.progress).to.include({ phase: 'following', keysInAll: 1 });
    expect(mover.mayKeepExpired).to.equal(true);
  });

  it('copies only when writers stand still if the source reports nothing', async () => {
    const scene = new ScanScene(4);
    scene.reports = 'none';
    scene.write(1, 'key');
    scene.target.set('0 stale', 1);
    const { mover, lines, stop } = started(scene);
    await mover.catchUp();
    expect([mover.progress.phase, scene.copies]).to.deep.equal(['waiting', 0]);
    await mover.finish();
    await stop();
    expect(scene.target).to.deep.equal(scene.source);
    expect(lines.join()).to.contain('forbids CLIENT TRACKING');
  });

  it('stops when the target refuses a key, and tells whoever waits', async () => {
    const scene = new ScanScene(5);
    scene.write(0, 'key');
    scene.refusal = new RefusedError('OOM', 'no room');
    const { mover, running } = started(scene);
    const errors = await Promise.all([running, mover.finish()].map(errorOf));
    expect([...errors, await errorOf(mover.catchUp())]).to.deep.equal(Array(3).fill(scene.refusal));
  });

  it('does not wait for a source that it has never reached', async () => {
    const error = new UnreachableError('connection refused');
    const { running } = started(new ScanScene(6), { open: () => Promise.reject(error) });
    expect(await errorOf(running)).to.equal(error);
  });
});
