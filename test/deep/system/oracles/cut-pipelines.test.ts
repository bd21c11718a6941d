/**
 * Random pipelines, whose bytes are cut at any place, get the replies of Valkey byte for byte. Several clients send at once,
 * each to its own keys, so that their commands share commits.
 */
import type { Address } from '../../../../src/common/address.ts';
import { times } from '../../../comparison/dice.ts';
import { compareCutPipelines } from '../../../comparison/pipelines/cut-pipelines.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { describeWith, startValkey, valkey9 } from '../../../support/processes/real-redis.ts';
import { withSeeds } from '../../../support/seeds.ts';

const CLIENTS = 4;
/** Of each client. PIPELINES=1000 makes a longer search. */
const PIPELINES = Number(process.env['PIPELINES'] ?? 60);

async function expectAsValkey(piazza: Address, seed: number, place: string): Promise<void> {
  const valkey = await startValkey();
  const outcomes = await Promise.allSettled(
    times(CLIENTS, (client) => {
      const setup = { seed: CLIENTS * seed + client, prefix: `${place}${client}`, pipelines: PIPELINES };
      return compareCutPipelines(piazza, { host: HOST, port: valkey.port }, setup);
    }),
  );
  valkey.stop();
  const differences = outcomes.flatMap((outcome) =>
    outcome.status === 'rejected' ? outcome.reason.message : [],
  );
  if (differences.length > 0) throw new Error([`TEST_SEED=${seed}`, ...differences].join('\n\n'));
}

describeWith(valkey9(), "pipelines that are cut at any byte get Valkey's replies", () => {
  withSeeds('cut pipelines', (seed) => {
    it('at one server', async () => {
      const [server] = await startPiazzaServers(1);
      await expectAsValkey(server, seed, 'single').finally(() => server.remove());
    });

    describe('of three machines', () => {
      let servers: readonly PiazzaServer[] = [];
      let master: string;
      const isMaster = ({ host, port }: Address): boolean => `${host}:${port}` === master;

      before(async () => {
        servers = await startPiazzaServers(3);
        master = await servers[0].namedMaster();
      });

      after(() => removeAll(servers));

      it('at the master', () => expectAsValkey(servers.find(isMaster), seed, 'master'));

      it('at another one', () =>
        expectAsValkey(
          servers.find((server) => !isMaster(server)),
          seed,
          'other',
        ));
    });

    it("at a ring's gateway", async () => {
      const ring = await ClusterProcesses.start({ slaves: 3 });
      await expectAsValkey({ host: HOST, port: ring.ports.port }, seed, 'ring').finally(() => ring.end());
    });
  });
});
