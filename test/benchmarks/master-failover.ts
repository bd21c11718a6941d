/**
 * How long a write waits at another machine when the master of three `piazza-server` is killed, or hangs (SIGSTOP).
 *
 *   npm run bench -- master-failover [--rounds 10]
 *
 * The write is sent at that moment, and once: an error ends the benchmark.
 */
import { parseArgs } from 'node:util';

import { removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { until } from '../support/processes/program.ts';
import { connect } from './large-store.ts';
import { spreadOf, table } from './report.ts';

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '10' } } });

async function waitMsAfter(signal: NodeJS.Signals): Promise<number> {
  const servers = await startPiazzaServers(3);
  try {
    await until('safe', async () => (await servers[0].get('/safez')).status === 200);
    const named = await servers[0].namedMaster();
    const master = servers.find(({ host }) => named.startsWith(`${host}:`));
    const client = connect(servers.find((server) => server !== master));
    await client.set('key', 'before');
    const began = performance.now();
    master.program.signal(signal);
    await client.set('key', 'after').finally(() => client.disconnect());
    return performance.now() - began;
  } finally {
    await removeAll(servers);
  }
}

const rows = [['the master gets', 'median, ms', 'least', 'most']];
for (const signal of ['SIGKILL', 'SIGSTOP'] as const) {
  const times: number[] = [];
  while (times.length < Number(values.rounds)) times.push(await waitMsAfter(signal));
  const { median, min, max } = spreadOf(times);
  rows.push([signal, ...[median, min, max].map((ms) => ms.toFixed(0))]);
}
process.stdout.write(`${table(rows)}\n`);
