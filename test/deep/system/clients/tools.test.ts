/** redis-cli, redis-benchmark and an exporter, with default options, against the gateway and against slaves. */
import { spawn } from 'node:child_process';

import { expect } from 'chai';

import { slotOf } from '../../../../src/common/slot.ts';
import {
  type ClusterProcesses,
  HOST,
  type SlaveLocation,
} from '../../../support/processes/cluster-processes.ts';
import { freePort } from '../../../support/processes/free-port.ts';
import { PATIENCE_MS, until } from '../../../support/processes/program.ts';
import { sharedCluster } from '../../../support/processes/shared-cluster.ts';
import { hasTool, runTool, toolOutput } from '../../../support/processes/tools.ts';

describe('against a real cluster', function () {
  let cluster: ClusterProcesses;
  let gateway: string;

  before(async () => {
    cluster = await sharedCluster();
    gateway = `${cluster.ports.port}`;
  });

  const strangerTo = (owner: SlaveLocation): SlaveLocation => {
    const other = cluster.ids.find((id) => id !== owner.id);
    return cluster.location(other ?? owner.id);
  };

  describe('redis-cli', () => {
    before(function () {
      if (!hasTool('redis-cli')) this.skip();
    });

    const cli = (...args: readonly string[]): Promise<string> =>
      toolOutput('redis-cli', ['-p', gateway, ...args]);

    it('sets and gets through the gateway', async () => {
      expect(await cli('SET', 'hello', 'world')).to.equal('OK\n');
      expect(await cli('GET', 'hello')).to.equal('world\n');
      expect(await cli('GET', 'nothing')).to.equal('\n');
      expect(await cli('--no-raw', 'GET', 'nothing')).to.equal('(nil)\n');
    });

    it('speaks RESP3', async () => {
      await cli('SET', 'three', '3');
      expect(await cli('-3', 'GET', 'three')).to.equal('3\n');
      expect(await cli('-3', '--no-raw', 'GET', 'nothing')).to.equal('(nil)\n');
      expect(await cli('-3', '--no-raw', 'HELLO', '3')).to.match(/# "proto" => \(integer\) 3/);
    });

    it('reads commands from its standard input, a thousand of them', async () => {
      const input = Array.from({ length: 1_000 }, (_, number) => `SET piped:${number} ${number}\n`).join('');
      const out = await toolOutput('redis-cli', ['-p', gateway], { input });
      expect(out).to.equal('OK\n'.repeat(1_000));
      expect(
        await toolOutput('redis-cli', ['-p', gateway], { input: 'GET piped:999\nINCR piped:999\n' }),
      ).to.equal('999\n1000\n');
    });

    it('loads a mass of protocol with --pipe', async () => {
      const command = (number: number): string => {
        const args = ['SET', `mass:${number}`, `${number}`];
        return `*3\r\n${args.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')}`;
      };
      const input = Array.from({ length: 10_000 }, (_, number) => command(number)).join('');
      expect(await toolOutput('redis-cli', ['-p', gateway, '--pipe'], { input })).to.match(
        /errors: 0, replies: 10000/,
      );
      expect(await cli('GET', 'mass:9999')).to.equal('9999\n');
    });

    it('is sent on by a slave that is not the owner, and follows with -c', async () => {
      await cli('SET', 'roaming', 'yes');
      const { owner } = await cluster.where('roaming');
      const port = `${strangerTo(owner).port}`;
      const refused = await toolOutput('redis-cli', ['-p', port, 'GET', 'roaming']);
      expect(refused).to.equal(`MOVED ${slotOf('roaming')} 127.0.0.1:${owner.port}\n\n`);
      expect(await toolOutput('redis-cli', ['-c', '-p', port, 'GET', 'roaming'])).to.equal('yes\n');
      expect(await toolOutput('redis-cli', ['-c', '-p', gateway, 'GET', 'roaming'])).to.equal('yes\n');
    });

    it('looks at all keys, with --scan and --bigkeys', async () => {
      const input = Array.from({ length: 30 }, (_, number) => `SET {large}:${number} ${number}\n`).join('');
      await toolOutput('redis-cli', ['-p', gateway], { input });
      await cli('SET', '{large}:whale', 'x'.repeat(100_000));
      const found = (await cli('--scan', '--pattern', '{large}:*')).trim().split('\n');
      expect(new Set(found)).to.have.property('size', 31);
      expect(await cli('--bigkeys')).to.match(/Biggest string found '"\{large\}:whale"' has 100000 bytes/);
    });

    it('measures --latency', async () => {
      expect(await cli('--raw', '--latency')).to.match(/^\d+ \d+ \d+\.\d+ \d+\n$/);
    });

    it('counts the keys, and finds the cluster whole', async () => {
      const before = Number(await cli('DBSIZE'));
      await toolOutput('redis-cli', ['-p', gateway], {
        input: Array.from({ length: 100 }, (_, number) => `SET counted:${number} x\n`).join(''),
      });
      expect(Number(await cli('DBSIZE'))).to.equal(before + 100);
      const check = await toolOutput('redis-cli', [
        '--cluster',
        'check',
        `127.0.0.1:${cluster.location('s1').port}`,
      ]);
      expect(check).to.include('[OK] All 16384 slots covered.');
      const info = await toolOutput('redis-cli', [
        '--cluster',
        'info',
        `127.0.0.1:${cluster.location('s1').port}`,
      ]);
      expect(info).to.include(`${before + 100} keys in 3 masters.`);
    });
  });

  describe('prometheus-redis-exporter', () => {
    before(function () {
      if (!hasTool('prometheus-redis-exporter') || !hasTool('redis-cli')) this.skip();
    });

    /** By name, with labels; those that are more than 0. */
    async function metricsOf(exporter: number, port: number): Promise<readonly string[]> {
      const url = `http://${HOST}:${exporter}/scrape?target=redis://${HOST}:${port}`;
      const text = await (await fetch(url, { signal: AbortSignal.timeout(PATIENCE_MS) })).text();
      return [...text.matchAll(/^(redis_[^ ]+) (\S+)$/gm)]
        .filter(([, , value]) => Number(value) > 0)
        .map(([, name]) => name ?? '');
    }

    it('finds keys, hits, traffic, memory, clients and processor, at the gateway and at a slave', async () => {
      const input = ['SET measured x', 'GET measured', 'GET {measured}:none', 'INCR measured'].join('\n');
      await toolOutput('redis-cli', ['-p', gateway], { input });
      const port = await freePort();
      const exporter = spawn('prometheus-redis-exporter', ['-web.listen-address', `${HOST}:${port}`], {
        stdio: 'ignore',
      });
      try {
        for (const target of [cluster.ports.port, (await cluster.where('measured')).owner.port]) {
          let found: readonly string[] = [];
          const isThere = async (): Promise<boolean> => {
            found = await metricsOf(port, target);
            // The gateway knows as many as the slaves have reported.
            return found.includes('redis_db_keys{db="db0"}');
          };
          await until('keys are measured', isThere, { now: () => found.join(' ') });
          expect(found).to.include.members([
            'redis_up',
            'redis_uptime_in_seconds',
            'redis_connected_clients',
            'redis_cluster_enabled',
            'redis_memory_used_bytes',
            'redis_memory_used_rss_bytes',
            'redis_commands_processed_total',
            'redis_cpu_user_seconds_total',
            'redis_cpu_sys_seconds_total',
            'redis_config_maxclients',
            'redis_keyspace_hits_total',
            'redis_keyspace_misses_total',
            'redis_errors_total{err="ERR"}',
            'redis_net_input_bytes_total',
            'redis_net_output_bytes_total',
            'redis_commands_total{cmd="get"}',
            'redis_commands_duration_seconds_total{cmd="set"}',
            'redis_commands_failed_calls_total{cmd="incr"}',
          ]);
        }
      } finally {
        exporter.kill('SIGKILL');
      }
    });
  });

  describe('redis-benchmark', () => {
    before(function () {
      if (!hasTool('redis-benchmark')) this.skip();
    });

    const REQUESTS = 20_000;

    /** Both tests ran to their end and nobody complained. */
    async function benchmark(port: string, ...args: readonly string[]): Promise<void> {
      const load = ['-t', 'set,get', '-P', '16', '-n', `${REQUESTS}`, '-q'];
      const { status, out, err } = await runTool('redis-benchmark', ['-p', port, ...load, ...args]);
      const text = out.replaceAll('\r', '\n');
      expect(status, text + err).to.equal(0);
      expect(text)
        .to.match(/^SET: \d+\.\d+ requests per second/m)
        .and.match(/^GET: \d+\.\d+ requests per second/m);
      const complaints = (text + err)
        .split('\n')
        .filter((line) => /\bERR\b|MOVED|CLUSTERDOWN|UNCERTAIN|Error/.test(line));
      expect(complaints, `${complaints.join('\n')}\n${cluster.story}`).to.deep.equal([]);
    }

    it('runs through the gateway', () => benchmark(gateway));

    it('runs through the gateway with random keys', () => benchmark(gateway, '-r', '10000'));

    it('runs with --cluster', () => benchmark(gateway, '--cluster', '-r', '10000'));

    it('runs straight at the owner of its key', async () => {
      const { owner } = await cluster.where('key:__rand_int__');
      await benchmark(`${owner.port}`);
    });
  });
});
