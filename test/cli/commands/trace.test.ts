import { expect } from 'chai';

import { mapCluster, stringWorld, told } from '../string-world.ts';

const SPANS = JSON.stringify([{ by: 'gateway', tookMs: 0, marks: [] }]);

describe('trace', () => {
  it('sends the command as it was typed, and shows the reply and where the time went', async () => {
    const asked: unknown[] = [];
    const cluster = mapCluster({
      command: (args) => {
        asked.push(args);
        return Promise.resolve([Buffer.from('7'), Buffer.from(SPANS)]);
      },
    });
    const world = stringWorld(cluster);
    expect(await told(world, 'trace', 'set', 'k', '007')).to.deep.include({ status: 0 });
    expect(asked.at(-1)).to.deep.equal(['PIAZZA', 'TRACE', 'set', 'k', '007']);
    expect(world.printed).to.match(/^"7"\n\nclient .*\n└ gateway .* ms\n$/);
  });

  it('says so when there is no trace in the reply', async () => {
    const cluster = mapCluster({ command: () => Promise.resolve(Buffer.from('x')) });
    const { status, err } = await told(stringWorld(cluster), 'trace', 'get', 'k');
    expect([status, err[0]]).to.deep.equal([4, 'ANSWER PIAZZA TRACE was answered without a trace']);
  });
});
