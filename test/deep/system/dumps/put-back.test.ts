/** A dump that an operator puts into the directories of machines that were never written to. */
import { readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import { dumpOf } from '../../../redis/rdb/dump-bytes.ts';
import { askOnce } from '../../../support/clients/asking.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const ask = ({ host, port }: PiazzaServer, command: string): Promise<string> =>
  askOnce({ host, port }, command);

describe('a dump that is put back at one of three machines', () => {
  let servers: readonly PiazzaServer[] = [];
  afterEach(() => removeAll(servers));

  for (const partitions of ['1', '16'])
    it(`is kept, with the command that restores it, with --partitions ${partitions}`, async () => {
      servers = await startPiazzaServers(3, ['--save', '3600 1', '--partitions', partitions]);
      const [holder, other] = servers as [PiazzaServer, PiazzaServer];
      const kept = join(holder.dir, 'dump.rdb.before-piazza');
      const dump = dumpOf(0, 'a', '1');
      expect(await ask(holder, 'DBSIZE')).to.equal(':0');
      expect(await holder.stop()).to.equal(0);
      writeFileSync(join(holder.dir, 'dump.rdb'), dump);
      utimesSync(join(holder.dir, 'dump.rdb'), 1_000, 1_000);
      await holder.start();
      const advice = `piazza-client restore --merge replace ${kept}`;
      await until('advised', () => holder.program.errors.join().includes(advice));
      expect([await ask(other, 'DBSIZE'), readFileSync(kept)]).to.deep.equal([':0', dump]);
    });
});
