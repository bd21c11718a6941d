import { expect } from 'chai';

import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { exchange, K1 } from '../../../support/fakes/slave-bench.ts';

describe('what an archiver reads of a log', () => {
  it('is committed, so no later owner can cut it off', () => {
    const scene = new ServingScene('ab');
    const { epoch, seq } = scene.bench.state.replicas[0].log.end;
    const log = { after: [{ partition: 0, epoch, seq }], bytes: 1_000 };
    const question = JSON.stringify({ cluster: 'c'.repeat(32), log });
    const read = (): string => scene.say(`PIAZZA ARCHIVE READ a ${question}`).join();
    scene.bench.ask(`SET ${K1} uncertain`);
    expect(read()).to.include('"isFound":true').and.not.include('uncertain');
    exchange([scene.bench, ...scene.others]);
    expect(read()).to.include('uncertain');
  });
});
