/** `piazza-client move-in` with commands that Piazza cannot apply, or whose result would be another one. */
import { expect } from 'chai';

import { MoveFixture } from '../../../support/moving/move-fixture.ts';
import { describeWith, redis7, redis8, valkey9 } from '../../../support/processes/real-redis.ts';

/** A server refuses those that it does not know. In the ring, `a` and `b` are in different partitions. */
const LINES = [
  'XADD s MAXLEN ~ 5 LIMIT 1000 1-1 a b',
  'XGROUP CREATE s g 0',
  'XREADGROUP GROUP g c STREAMS s >',
  'XNACK s g FAIL IDS 1 1-1',
  'XACK s g 1-1',
  'HSETEX h FIELDS 1 a 1 EX 1000',
  'GEOSEARCHSTORE {g}near {g} FROMLONLAT 13 52 BYRADIUS 900 km STOREDIST',
  'ZUNIONSTORE {g}sum 2 {g}near {g}near',
  'SETRANGE {big} 17000000 x',
  'BITOP NOT {big}not {big}',
  'RPUSH a 1 2 3',
  'RENAME a b',
  'LMOVE b a LEFT RIGHT',
  "EVAL redis.call('LMOVE','b','a','LEFT','LEFT');redis.call('INCR','c') 0",
  'MOVE b 5',
];

for (const server of [redis7(), redis8(), valkey9()])
  describeWith(server, 'a move that copies keys from its source', function (program) {
    const move = new MoveFixture(4);

    it('goes on through a kill, and is cut over with the same data while a copied key is busy', async () => {
      const old = await move.startOld({ program });
      const places = Array.from({ length: 300 }, (_, at) => [13 + at / 97, 52 - at / 89, `place ${at}`]);
      await old.first.geoadd('{g}', ...places.flat());
      const first = await move.follow(...old.optionsAs('from'));
      const args = LINES.map((line) => line.split(' '));
      await Promise.allSettled(args.map(([name = '', ...rest]) => old.first.call(name, ...rest)));
      await first.line('copying keys from the source, since ');
      await first.kill();
      const writer = old.client();
      const busy = setInterval(() => void writer.zincrby('{g}near', 1, 'place 1').catch(String), 5);
      move.atEnd(() => clearInterval(busy));
      await move.follow();
      const { status, err } = await move.cutOver();
      expect([status, err]).to.deep.equal([0, '']);
      const compared = await move.run('compare', ...old.optionsAs('with'));
      expect([compared.out, compared.err]).to.match(/^,compared \d+ keys: none differs\n$/);
      expect(await move.piazza.zcard('{g}sum')).to.equal(300);
    });
  });
