import { expect } from 'chai';

import { countsOf, type Scene } from '../../src/dashboard/scene.ts';
import {
  listed,
  lostWith,
  meaningOf,
  placeText,
  slotsText,
  stateWord,
} from '../../src/dashboard/state-text.ts';
import { sceneWith, slave } from './scenes.ts';

const meaning = (scene: Scene): string => {
  const counts = countsOf(scene);
  return `${stateWord(scene, counts)}: ${meaningOf(scene, counts, lostWith(scene))}`;
};

describe('what the dashboard says', () => {
  it('is what the state means for clients', () => {
    expect(meaning(sceneWith())).to.equal('healthy: Every key has all its replicas.');
    expect(meaning(sceneWith({ state: 'degraded' }))).to.match(/^degraded: .* nowhere to build/);
  });

  it('is the number of partitions that clients cannot use, before anything else', () => {
    const rows = ['2 s1,s2', '2 s1,s2', '3 s2,s1', '0 s1,s2'];
    expect(meaning(sceneWith({ rows, state: 'healing' }))).to.equal(
      'healing: 2 partitions cannot be read or written for about 0.5 s.',
    );
    expect(meaning(sceneWith({ rows: ['3 s2,s1'] })), 'the server has not noticed yet').to.equal(
      'healing: 1 partition is read-only for about 0.5 s.',
    );
  });

  it('names the slaves that could bring lost keys back', () => {
    const slaves = [slave('s1', 'dead'), slave('s2', 'dead'), slave('s3')];
    const scene = sceneWith({ slaves, rows: ['4 s1,s2', '0 s3'], state: 'unavailable' });
    expect(meaning(scene)).to.equal('unavailable: Some keys cannot be read or written. Bring back s1 or s2.');
  });

  it('tells where a partition is', () => {
    const scene = sceneWith({ rows: ['0 s1,s2', '0 s1,s2 s1,s3 s3', '2 s3', '5 -'] });
    expect(placeText(scene, 0)).to.equal('s1 owns it, s2 is a replica.');
    expect(placeText(scene, 1)).to.equal('s1 owns it, s2 is a replica, and it is being copied to s3.');
    expect(placeText(scene, 2)).to.equal('s3 owns it. It is unavailable now.');
    expect(placeText(scene, 3)).to.equal('No slave holds it yet.');
    expect(slotsText(scene, 1)).to.equal('partition 1 (slots 4096 to 8191)');
  });

  it('lists names as people do', () => {
    expect([listed(['a'], 'and'), listed(['a', 'b', 'c'], 'and')]).to.deep.equal(['a', 'a, b and c']);
  });
});
