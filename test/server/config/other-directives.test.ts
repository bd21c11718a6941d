import { expect } from 'chai';

import { findingsOf, partsOf } from '../../../src/server/parts.ts';
import { complaints, setup } from './setups.ts';

describe('piazza-server, with a file of Redis,', () => {
  it("starts with Redis Stack's modules, and warns of the two that it lacks", () => {
    const modules = 'rediscompat redisearch redistimeseries rejson redisbloom redisgears'.split(' ');
    const lines = modules.map((name) => `loadmodule /opt/redis-stack/lib/${name}.so`).join('\n');
    const { warnings } = setup(`${lines} v8-plugin-path /opt/redis-stack/lib/libredisgears_v8_plugin.so`);
    expect(warnings).to.have.length(2);
    expect(warnings[0]).to.match(/^redis.conf:1: loadmodule: rediscompat.so is not loaded/);
    expect(warnings[1]).to.match(/^redis.conf:6: loadmodule: redisgears.so is not loaded: TFUNCTION/);
  });

  it('warns if a ring has no room for its node port', () => {
    const warningsAt = (port: number): string => {
      const { config } = setup(`cluster-enabled yes\nservers a b c\nport ${port}`);
      const machine = { id: 'a', home: '/d', entry: { host: 'a', port }, secretFile: undefined };
      return findingsOf(config, partsOf(config, machine)).warnings.join();
    };
    expect(warningsAt(55_036)).to.include('--port of at most 55035');
    expect(warningsAt(55_035)).to.not.include('--port of at most');
  });

  it('starts without a complaint or a warning once its advice is followed', () => {
    const tls = 'tls-port 7\ntls-cert-file c\ntls-key-file k';
    const ring = 'cluster-enabled yes\nservers a b c';
    for (const [kept, dropped, advice, added] of [
      ['', 'replicaof a 1', 'the same --servers', 'servers a b c'],
      ['', 'sentinel monitor m a 1 2', '--sentinel-port', 'sentinel-port 26380'],
      ['', 'rdma-port 1', 'use port or unixsocket', 'port 1\nunixsocket s'],
      ['', 'preload-file aof:/a', 'appenddirname with appendonly yes', 'appenddirname a\nappendonly yes'],
      [tls, 'tls-ca-cert-dir d', 'name it with tls-ca-cert-file', 'tls-ca-cert-file a'],
      [tls, '', 'or tls-auth-clients no', 'tls-auth-clients no'],
      [`${tls}\ntls-auth-clients no\ntls-only yes`, '', 'add port 0', 'port 0'],
      ['tls-auth-clients yes\ntls-ca-cert-file a', '', 'add tls-port', tls],
      ['servers a b c\ntls-replication yes', '', 'the same --secret-file', 'secret-file s'],
      [ring, 'cluster-announce-port 7000', 'forward it to 16879', 'cluster-announce-port 16879'],
      [ring, 'cluster-announce-port 6379', 'are told port 16879', 'cluster-announce-port 16879'],
      [
        `${ring}\n${tls}\ntls-auth-clients no\nsecret-file s`,
        'cluster-announce-tls-port 8',
        'add port 0',
        'cluster-announce-tls-port 10507\nport 0',
      ],
      [
        `${ring}\n${tls}\ntls-auth-clients no\nsecret-file s`,
        'cluster-announce-tls-port 7',
        'are told port 16879',
        'cluster-announce-tls-port 16879',
      ],
      ['cluster-enabled yes', '', 'the same --servers', 'servers a b c'],
      ['min-replicas-to-write 3', '', '--servers names 4 machines', 'servers a b c d'],
    ]) {
      const toldOf = (text: string): string => complaints(text) || setup(text).warnings.join();
      expect(toldOf(`${kept}\n${dropped}`)).to.include(advice);
      expect(toldOf(`${kept}\n${added}`), advice).to.equal('');
    }
  });
});
