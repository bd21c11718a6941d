/** The advice of refused commands and settings, followed in each mode in which it is given. */
import { expect } from 'chai';

import { askOnce } from '../../support/clients/asking.ts';
import { HOST } from '../../support/processes/cluster-processes.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../support/processes/piazza-servers.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';

/** A refused command, a part of its advice, and the commands that follow the advice. */
type Row = readonly [refused: string, advice: string, ...followed: readonly string[]];

const AT_GATEWAY = 'at a gateway or at piazza-server';

const ROWS: readonly Row[] = [
  ['CLUSTERSCAN 0', 'use SCAN', 'SCAN 0'],
  ['DEBUG JMAP', 'use INFO', 'INFO'],
  ['MODULE LOAD a.so', 'use scripts or functions', 'EVAL return(1) 0', 'FUNCTION LIST'],
  ['ARSET {a}list 0 b', 'use a list or a hash', 'RPUSH {a}list b', 'HSET {a}hash 0 b'],
  ['CLUSTER LINKS', `piazza-client status instead, ${AT_GATEWAY}`, 'PIAZZA STATUS'],
  ['TS.NRANGE 1 a - +', `TS.MRANGE instead, ${AT_GATEWAY}`, 'TS.MRANGE - + FILTER a=b'],
  ['TS.QUERYLABELS LABELS', `WITHLABELS instead, ${AT_GATEWAY}`, 'TS.MGET WITHLABELS FILTER a=b'],
  ['CONFIG SET bf-error-rate 0.001', 'BF.RESERVE', 'BF.RESERVE {a}filter 0.001 10'],
  ['CONFIG SET ts-retention-policy 9', 'its RETENTION', 'TS.CREATE {a}kept RETENTION 9'],
  ['CONFIG SET ts-duplicate-policy last', 'its DUPLICATE_POLICY', 'TS.CREATE {a}last DUPLICATE_POLICY LAST'],
  ['CONFIG SET ts-ignore-max-time-diff 9', 'its IGNORE', 'TS.CREATE {a}sparse IGNORE 9 0'],
  [
    'CONFIG SET ts-compaction-policy max:1m:1h',
    'TS.CREATERULE',
    'TS.CREATERULE {a}kept {a}last AGGREGATION max 9',
  ],
  ['CLUSTER RESET HARD', 'empty it with FLUSHALL', 'FLUSHALL'],
];

interface Place {
  readonly host: string;
  readonly port: number;
}

async function follow(rows: readonly Row[], place: Place, gateway = place): Promise<void> {
  for (const [refused, advice, ...followed] of rows) {
    expect(await askOnce(place, refused), refused)
      .to.match(/^-ERR/)
      .and.include(advice);
    for (const command of followed)
      expect(await askOnce(advice.includes(AT_GATEWAY) ? gateway : place, command), command).not.to.match(
        /^-/,
      );
  }
}

describe('the advice of a refusal', () => {
  let servers: readonly PiazzaServer[] = [];

  afterEach(() => removeAll(servers).then(() => (servers = [])));

  it('works at piazza-server', async () => {
    servers = piazzaServers(1);
    await servers[0].start();
    await follow(ROWS, servers[0]);
  });

  it('works at a cluster of one node, which takes the steps of its set-up', async () => {
    servers = piazzaServers(1, ['--cluster-enabled', 'yes']);
    const [server] = servers;
    await server.start();
    for (const step of [
      'CLUSTER SET-CONFIG-EPOCH 1',
      'CLUSTER ADDSLOTSRANGE 0 16383',
      `CLUSTER MEET ${server.host} ${server.port}`,
      'CONFIG SET cluster-node-timeout 5000',
      'CLUSTER SAVECONFIG',
    ])
      expect(await askOnce(server, step), step).to.equal('+OK');
    await follow(
      [['CLUSTER FLUSHSLOT 0', 'CLUSTER GETKEYSINSLOT', 'CLUSTER GETKEYSINSLOT 0 9'], ...ROWS],
      server,
    );
  });

  it('works at the gateway and at a slave of a ring', async () => {
    const cluster = await sharedCluster();
    const gateway = { host: HOST, port: cluster.ports.port };
    await follow(ROWS, gateway);
    const { owner } = await cluster.where('a');
    await follow(ROWS, { host: HOST, port: owner.port }, gateway);
  });
});
