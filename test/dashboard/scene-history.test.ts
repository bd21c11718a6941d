import { expect } from 'chai';

import type { PictureUpdate, PictureChange } from '../../src/status/picture.ts';
import { SceneHistory, FILM_MS } from '../../src/dashboard/scene-history.ts';
import { event, shown, slave } from './scenes.ts';

const change = (at: number, what: Omit<PictureChange, 'at'>): PictureUpdate => ({
  kind: 'change',
  at,
  ...what,
});

const filmOf = (...moments: readonly PictureUpdate[]): SceneHistory => {
  const sceneHistory = new SceneHistory();
  for (const update of moments) sceneHistory.take(update);
  return sceneHistory;
};

describe('a film', () => {
  it('shows the cluster at any moment', () => {
    const changes = Array.from({ length: 500 }, (_, index) =>
      change(2_000 + index, { rows: [[0, index % 2 === 0 ? '2 s1,s2' : '0 s1,s2']] }),
    );
    const sceneHistory = filmOf(shown(), ...changes);
    for (const index of [0, 63, 64, 65, 128, 499])
      expect(sceneHistory.sceneAt(2_000 + index)?.rows[0]?.phase).to.equal(
        index % 2 === 0 ? 'unavailable' : 'open',
      );
    expect(sceneHistory.sceneAt(1_500)?.rows[0]?.phase).to.equal('open');
    expect(sceneHistory.sceneAt(0)?.at, 'before it began').to.equal(1_000);
  });

  it('forgets what is older than a quarter of an hour', () => {
    const sceneHistory = filmOf(shown());
    for (let at = 1_000; at <= 2 * FILM_MS; at += 1_000) {
      sceneHistory.take(change(at, { slaves: [slave('s1')], heard: {}, traffic: { commands: at } }));
    }
    expect(sceneHistory.start).to.be.within(FILM_MS - 120_000, FILM_MS + 1_000);
    expect(sceneHistory.samplesIn(0, FILM_MS / 2)).to.have.length(0);
  });

  it('knows how many heartbeats came in each window, also where nothing has changed', () => {
    const sceneHistory = filmOf(
      shown(),
      change(1_600, { heard: { s1: 3, s2: 3 } }),
      change(2_200, { heard: {} }),
      change(2_800, { heard: { s2: 0 } }),
      change(3_400, { heard: { s2: -1 } }),
    );
    const heard = sceneHistory.windowsUntil(3_000, 10).map((window) => window.heard.get('s2'));
    expect(heard).to.deep.equal([3, 3, 0]);
    expect(sceneHistory.windowsUntil(4_000, 1)[0]?.heard.has('s2'), 'not expected any more').to.equal(false);
  });

  it('keeps its past when a new leader has recorded less, and knows nothing of the time between', () => {
    const sceneHistory = filmOf(
      shown(),
      change(2_000, { traffic: { commands: 7, condition: 'healthy' } }),
      change(3_000, {}),
    );
    sceneHistory.resume([
      shown({ state: 'degraded' }, 8_000),
      change(9_000, { traffic: { commands: 1, condition: 'degraded' } }),
    ]);
    expect(sceneHistory.states().map(({ at, state }) => `${at} ${state}`)).to.deep.equal([
      '1000 healthy',
      '3000 unknown',
      '9000 degraded',
    ]);
    expect(sceneHistory.samplesIn(0, 9_000).map(({ commands }) => commands)).to.deep.equal([
      7,
      undefined,
      1,
      1,
    ]);
  });

  it('has no gap after a recording that covers it', () => {
    const moments = [shown(), change(2_000, { traffic: { commands: 7 } })];
    const sceneHistory = filmOf(...moments);
    sceneHistory.interrupt();
    sceneHistory.resume([...moments, change(9_000, {})]);
    expect(sceneHistory.states()).to.deep.equal([{ at: 1_000, state: 'healthy' }]);
  });

  it('is not healthy while the diagnosis says that commands fail', () => {
    const sceneHistory = filmOf(shown(), change(2_000, { traffic: { condition: 'unavailable' } }));
    expect(sceneHistory.states().at(-1)).to.deep.equal({ at: 2_000, state: 'unavailable' });
  });

  it('tells each event once, though every picture repeats the newest', () => {
    const events = [event(1, 'started'), event(2, 'founded')];
    const picture = { ...shown(), events } as PictureUpdate;
    const sceneHistory = filmOf(picture, change(3_000, { events: [event(3, 'healthy')] }), picture);
    expect(sceneHistory.eventsUntil(Infinity).map(({ number }) => number)).to.deep.equal([3, 2, 1]);
    expect(sceneHistory.eventsUntil(2_000).map(({ number }) => number)).to.deep.equal([2, 1]);
  });

  it('says since when the cluster was in which state', () => {
    const healing = shown({ state: 'healing' }, 2_000);
    const sceneHistory = filmOf(shown(), healing, shown({}, 3_000), shown({}, 4_000));
    expect(sceneHistory.states()).to.deep.equal([
      { at: 1_000, state: 'healthy' },
      { at: 2_000, state: 'healing' },
      { at: 3_000, state: 'healthy' },
    ]);
  });
});
