/** In a ring, the status names a link that loses packets, and nobody is removed for it (U2). */
import { expect } from 'chai';

import { addReport } from '../../../src/coordination/reporting/reported-sum.ts';
import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { lossyLinkFindings } from '../../../src/status/diagnosis/lossy-links.ts';
import { SickScene } from '../../support/fakes/sick-scene.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';

const ring = (): SickScene => new SickScene('abcde', SETTINGS);

const textsOf = ({ bench }: SickScene): readonly string[] =>
  lossyLinkFindings({ status: statusOf(bench.state) }).map(({ text }) => text);

describe('a lossy link in a ring', () => {
  it('is named by both ends when it has lasted, and until it has been well for some seconds', () => {
    const scene = ring();
    const { configurations } = scene.bench.state.view;
    scene.faults.set('d', { lossyTo: 'b' });
    scene.pass(1_000);
    expect(textsOf(scene)).to.deep.equal([]);
    scene.pass(2_000);
    scene.faults.clear();
    scene.pass(2_000);
    expect(textsOf(scene)).to.deep.equal(['the link between slave b and slave d loses packets']);
    expect([scene.sick, scene.bench.state.view.configurations]).to.deep.equal(['', configurations]);
    scene.pass(8_000);
    expect(textsOf(scene)).to.deep.equal([]);
  });

  it('names the slave whose links lose packets in turn', () => {
    const scene = ring();
    for (const lossyTo of 'abababab') {
      scene.faults.set('c', { lossyTo });
      scene.pass(800);
    }
    expect(textsOf(scene)).to.deep.equal(['slave c loses packets on its links to slave a, slave b']);
  });

  it('is not named if all links are slow', () => {
    const scene = ring();
    for (const name of scene.names) scene.faults.set(name, { delayMs: 300 });
    scene.pass(5_000);
    expect(textsOf(scene)).to.deep.equal([]);
  });

  it('is not named while replicas are copied', () => {
    const scene = ring();
    scene.faults.set('d', { lossyTo: 'b' });
    for (let beat = 0; beat < 25; beat += 1) {
      addReport(scene.bench.state.copied, scene.bench.state.now, 0, 10 << 20);
      scene.pass(200);
    }
    expect(textsOf(scene)).to.deep.equal([]);
  });

  it('is not named beside a verdict, or the death of one end', () => {
    for (const strike of [(scene) => scene.faults.set('b', { delayMs: 300 }), (scene) => scene.kill('b')]) {
      const scene = ring();
      scene.faults.set('d', { lossyTo: 'b' });
      scene.pass(3_000);
      strike(scene);
      scene.pass(1_000);
      expect(textsOf(scene)).to.deep.equal([]);
    }
  });
});
