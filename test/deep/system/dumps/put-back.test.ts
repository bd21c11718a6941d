/** A dump that an operator puts into the directories of machines that were never written to. */
import { writeFileSync } from 'node:fs';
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
    it(`is loaded although all have saved, with --partitions ${partitions}`, async () => {
      servers = await startPiazzaServers(3, ['--save', '3600 1', '--partitions', partitions]);
      const [holder, other] = servers as [PiazzaServer, PiazzaServer];
      expect(await ask(holder, 'DBSIZE')).to.equal(':0');
      for (const server of servers) expect(await ask(server, 'SAVE')).to.equal('+OK');
      writeFileSync(join(holder.dir, 'dump.rdb'), dumpOf(0, 'a', '1'));
      expect(await holder.stop()).to.equal(0);
      await holder.start();
      expect(holder.program.errors.join()).to.include('dump.rdb is loaded');
      await until('served', async () => (await ask(other, 'GET a')) === '$1 1');
    });
});
