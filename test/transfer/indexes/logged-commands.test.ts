import { expect } from 'chai';

import { indexPattern } from '../../../src/transfer/skipped-keys.ts';
import { REDISEARCH_DUMP } from '../../support/search-catalogs.ts';
import { Scene, type Setting, streamOf } from '../apply/scene.ts';

const skip = [indexPattern('old-*')];

const startsIn = ({ lines }: Scene): string[] => lines.map((line) => line.split(' ').slice(1, 3).join(' '));

describe('search indexes in a move by psync', () => {
  it('come from the dump once, however often the move is interrupted', async () => {
    const scene = new Scene({ dump: REDISEARCH_DUMP, faults: 10 });
    for (let events = 5; !scene.isDone; events += 3)
      expect(await scene.run({ skip }, events)).to.deep.equal({ kind: 'stopped' });
    expect(startsIn(scene)).to.deep.equal([
      'RESTORE job:1',
      'FT.CREATE notes',
      'FT.CREATE jobs',
      'FT.ALIASUPDATE work',
    ]);
  });

  it('follow the stream, without those that are skipped', async () => {
    const stream = streamOf(
      '_FT._CREATEIFNX i SCHEMA t TAG',
      'FT._CREATEIFNX old-i SCHEMA g GEOSHAPE',
      'SET old-i 1',
      'SELECT 3',
      'FT._ALTERIFNX i SCHEMA ADD n NUMERIC',
      'FT.SYNUPDATE i 1 car auto',
      '_FT.DICTADD d a b',
      'FT.DICTADD old-d a',
      'FT.DICTDEL d a',
      'FT._ALIASADDIFNX a i',
      'FT.ALIASUPDATE a old-i',
      'FT._DROPINDEXIFX i _FORCEKEEPDOCS',
    );
    const scene = new Scene({ stream });
    await scene.run({ skip });
    expect(scene.lines).to.deep.equal([
      '0 FT._CREATEIFNX i SCHEMA t TAG',
      '0 SET old-i 1',
      '0 FT._ALTERIFNX i SCHEMA ADD n NUMERIC',
      '0 FT.SYNUPDATE i 1 car auto',
      '0 FT.DICTADD d a b',
      '0 FT.DICTDEL d a',
      '0 FT._ALIASADDIFNX a i',
      '0 FT._ALIASDELIFX a',
      '0 FT._DROPINDEXIFX i',
    ]);
  });

  it('stop the move if they are created outside database 0, unless they are skipped', async () => {
    const stream = streamOf('SELECT 3', 'FT.CREATE i SCHEMA t TAG');
    expect(JSON.stringify(await new Scene({ stream }).run())).to.include('only in database 0');
    const scene = new Scene({ stream });
    await scene.run({ skip: [indexPattern('db3:i')] });
    expect(scene.lines).to.deep.equal([]);
  });

  it('come only from the first master of a Redis Cluster', async () => {
    const scene = new Scene({ dump: REDISEARCH_DUMP, stream: streamOf('_FT._DROPINDEXIFX jobs') });
    await scene.run({ source: 1, sources: 2 });
    expect(startsIn(scene)).to.deep.equal(['RESTORE job:1']);
  });

  for (const [why, setting] of Object.entries<Setting>({
    '"old-brief" (TEMPORARY is not supported)': { dump: REDISEARCH_DUMP },
    '"i": GEOSHAPE is not supported': { stream: streamOf('FT._ALTERIFNX i SCHEMA ADD g GEOSHAPE') },
  }))
    it(`stop it with ${why}`, async () => {
      const scene = new Scene(setting);
      expect(await scene.run())
        .to.have.property('why')
        .that.includes(why)
        .and.includes('--skip-index');
      expect(scene.lines).to.deep.equal([]);
    });
});
