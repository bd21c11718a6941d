/** The settings of streams and of search, from a `redis.conf` and from CONFIG SET. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, piazzaServers, removeAll } from '../../support/processes/piazza-servers.ts';

const LINES = [
  'stream-idmp-maxsize 1000',
  'stream-idmp-duration 3600',
  'loadmodule redisearch.so MINPREFIX 1 DEFAULT_DIALECT 2 MAXPREFIXEXPANSIONS 1000',
  'search-max-search-results 20000',
  'search-workers 4',
];

describe('piazza-server with settings for streams and search', () => {
  let server: PiazzaServer;
  let client: Redis;

  const ask = (line: string): Promise<unknown> => {
    const [name = '', ...args] = line.split(' ');
    return client.call(name, ...args).catch((error: unknown) => String(error));
  };
  const flat = async (line: string): Promise<string> => [await ask(line)].flat(2).join(' ');

  before(async () => {
    [server] = piazzaServers(1) as readonly [PiazzaServer];
    server.file = join(server.dir, 'redis.conf');
    writeFileSync(server.file, `${LINES.join('\n')}\n`);
    await server.start();
    client = new Redis({
      host: server.host,
      port: server.port,
      protocol: 2,
      lazyConnect: true,
      retryStrategy: () => null,
    });
    await client.connect();
  });

  after(async () => {
    client.disconnect();
    await removeAll([server]);
  });

  it("remembers a producer's messages as the settings said when the stream was created", async () => {
    await Promise.all(Array.from({ length: 101 }, (_, at) => ask(`XADD s IDMP p ${at} * a b`)));
    await ask('XADD s IDMP p 0 * a b');
    expect(await ask('XLEN s')).to.equal(101);
    expect(await ask('CONFIG SET stream-idmp-duration 7')).to.equal('OK');
    await ask('XGROUP CREATE later g $ MKSTREAM');
    expect(await flat('XINFO STREAM s')).to.include('idmp-duration 3600 idmp-maxsize 1000');
    expect(await flat('XINFO STREAM later')).to.include('idmp-duration 7 idmp-maxsize 1000');
    expect(await flat('CONFIG GET stream-idmp-*')).to.equal(
      'stream-idmp-duration 7 stream-idmp-maxsize 1000',
    );
  });

  it("searches as the module's arguments and the search-… lines say", async () => {
    for (const line of ['FT.CREATE i SCHEMA t TEXT', 'HSET a t tea', 'HSET b t toast']) await ask(line);
    expect(await flat('FT.SEARCH i t* LIMIT 0 0')).to.equal('2');
    const options = await flat('FT.CONFIG GET *');
    for (const pair of ['DEFAULT_DIALECT 2', 'MAXPREFIXEXPANSIONS 1000', 'MAXSEARCHRESULTS 20000'])
      expect(options).to.include(pair);
    expect(await flat('CONFIG GET search-*'))
      .to.include('search-default-dialect 2')
      .and.include('search-workers 4');
    expect(await ask('CONFIG SET search-min-prefix 2')).to.equal('OK');
    expect(await flat('FT.SEARCH i t* LIMIT 0 0')).to.equal('0');
    expect(await ask('CONFIG SET search-min-stem-len 2')).to.include('Piazza supports only 4');
  });

  it('shows the later of CONFIG SET and FT.CONFIG SET by both names', async () => {
    const shown = async (): Promise<string> =>
      `${await flat('CONFIG GET search-timeout')} ${await flat('FT.CONFIG GET TIMEOUT')}`;
    for (const [line, value] of [
      ['CONFIG SET search-timeout', 700],
      ['FT.CONFIG SET TIMEOUT', 0],
      ['CONFIG SET search-timeout', 900],
      ['FT.CONFIG SET TIMEOUT', 800],
    ] as const) {
      expect(await ask(`${line} ${value}`)).to.equal('OK');
      expect(await shown()).to.equal(`search-timeout ${value} TIMEOUT ${value}`);
    }
    expect(await ask('CONFIG SET hz 5 search-timeout 1')).to.include('must be set alone');
    expect(await shown()).to.equal('search-timeout 800 TIMEOUT 800');
  });

  it('keeps FT.CONFIG SET, and what CONFIG REWRITE wrote, through a restart', async () => {
    for (const line of [
      'FT.CONFIG SET DEFAULT_DIALECT 1',
      'CONFIG SET search-min-prefix 3',
      'CONFIG REWRITE',
    ])
      expect(await ask(line)).to.equal('OK');
    expect(readFileSync(server.file ?? '', 'utf8')).to.include('search-min-prefix 3');
    client.disconnect();
    await server.stop();
    await server.start();
    await client.connect();
    expect(await flat('FT.CONFIG GET *'))
      .to.include('MINPREFIX 3')
      .and.include('DEFAULT_DIALECT 1');
  });
});

describe('piazza-server with cluster-announce-ip and cluster-announce-port', () => {
  it('names that address to cluster clients', async () => {
    const [server, spare] = piazzaServers(2) as readonly [PiazzaServer, PiazzaServer];
    server.args = [
      '--bind',
      spare.host,
      server.host,
      '--cluster-enabled',
      'yes',
      '--cluster-announce-ip',
      spare.host,
      '--cluster-announce-port',
      '30001',
    ];
    const client = new Redis({ host: server.host, port: server.port, protocol: 2, lazyConnect: true });
    try {
      await server.start();
      expect(await client.set('k', 'v')).to.equal('OK');
      expect(JSON.stringify(await client.call('CLUSTER', 'SLOTS'))).to.include(`"${spare.host}",30001,`);
    } finally {
      client.disconnect();
      await removeAll([server, spare]);
    }
  });
});
