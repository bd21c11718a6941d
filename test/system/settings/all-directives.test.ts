/** Every directive that a real Redis or Valkey knows is followed, only tunes, or is refused. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { passedOver, refused } from '../../../src/server/config/other-directives.ts';
import { classify } from '../../../src/server/config/classification.ts';
import { describeWith, redis8, startServer, valkey9 } from '../../support/processes/real-redis.ts';

/**
 * What an ignored directive may be about. One that is about something else must be judged: if it changes results or
 * access, follow or refuse it.
 */
const TUNING: Readonly<Record<string, RegExp>> = {
  memory:
    /^(active|lazyfree-|jemalloc-|disable-thp|list-compress-depth|maxmemory-(samples|eviction-tenacity)|oom-score-adj|hash-seed)/,
  'threads and sockets':
    /cpulist$|^(io-threads|hz|dynamic-hz|lookahead|prefetch-|max-new-|tcp-backlog|mptcp|bind-source-addr|socket-mark-id|rdma-)/,
  files:
    /^(aof-|auto-aof-|appendfsync|no-appendfsync-|rdb|stop-writes-on-bgsave-error|shutdown-|sanitize-dump-payload)/,
  'logs and statistics':
    /^(always-show-logo|crash-|hide-user-data-|ignore-warnings|key-memory-histograms|log-timestamp-|(set-)?proc-title|slowlog-entry-|syslog-|extended-redis-)/,
  replication:
    /^(repl-|replica-|slave-|master(auth|user)|primary(auth|user)|min-(replicas|slaves)-max-lag|dual-channel-|propagation-)/,
  'the cluster bus': /^(cluster-|slot-migration-)/,
  'TLS handshakes': /^tls-(client-|dh-params-|prefer-server-|session-|auto-reload-)/,
  'commands that Piazza lacks': /^(array-|vset-|enable-)/,
};

function classOf(name: string, value: string): string {
  if (refused.has(name)) return 'refused';
  const { complaints } = classify([{ name, args: [Buffer.from(value)], line: 'redis.conf:1' }]);
  if (complaints.length > 0) return complaints.join();
  if (!passedOver.has(name)) return 'followed';
  return Object.values(TUNING).some((names) => names.test(name))
    ? 'only tunes'
    : 'ignored for no known reason';
}

for (const server of [redis8(), valkey9()])
  describeWith(server, `the directives of ${server.name}`, (program) => {
    it('are each followed, only tune, or are refused', async () => {
      const real = await startServer(program);
      const client = new Redis({ host: '127.0.0.1', port: real.port, protocol: 2 });
      try {
        const args = (await client.config('GET', '*')) as string[];
        const classes = args.flatMap((name, at) =>
          at % 2 === 0 ? [[name, classOf(name, args[at + 1] ?? '')] as const] : [],
        );
        expect(classes.length).to.be.above(200);
        expect(
          classes.filter(([, kind]) => !['followed', 'only tunes', 'refused'].includes(kind)),
        ).to.deep.equal([]);
      } finally {
        client.disconnect();
        real.stop();
      }
    });
  });
