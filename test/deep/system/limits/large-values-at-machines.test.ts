/** Values above 16 MiB at one `piazza-server` and at three, and `proto-max-bulk-len`. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { programFile } from '../../../support/processes/program.ts';
import { runTool } from '../../../support/processes/tools.ts';

const VALUE = randomBytes(18 << 20);
const BULK_BYTES_MAX = 20 << 20;

const isValue = (found: unknown): boolean => Buffer.isBuffer(found) && found.equals(VALUE);

for (const count of [1, 3])
  describe(`large values at ${count} piazza-server`, () => {
    let servers: readonly PiazzaServer[] = [];
    const clients: Redis[] = [];

    /** At one of the machines, each time the next. */
    function connected(): Redis {
      const { host, port } = servers[clients.length % count] as PiazzaServer;
      clients.push(new Redis({ host, port, retryStrategy: () => undefined }));
      return clients.at(-1) as Redis;
    }

    before(async () => {
      servers = await startPiazzaServers(count, ['--proto-max-bulk-len', '20mb']);
    });

    after(async () => {
      for (const client of clients) client.disconnect();
      await removeAll(servers);
    });

    it('are stored, published, and given to a script', async () => {
      const [writer, reader, subscriber] = [connected(), connected(), connected()];
      await subscriber.subscribe('result');
      const heard = new Promise((hear) => subscriber.once('messageBuffer', (_, message) => hear(message)));
      await writer.multi().setex('result', 1_000, VALUE).publish('result', VALUE).exec();
      await reader.eval("redis.call('HSET', KEYS[1], 'result', ARGV[1])", 1, 'job', VALUE);
      const found = [await heard, await reader.getBuffer('result'), await writer.hgetBuffer('job', 'result')];
      expect(found.map(isValue)).to.deep.equal([true, true, true]);
    });

    it('are read in their place among the writes of a pipeline', async () => {
      for (const client of Array.from({ length: count }, connected)) {
        const replies = await client
          .pipeline()
          .set('piped', VALUE)
          .incr('n')
          .getBuffer('piped')
          .del('piped')
          .exec();
        expect([isValue(replies?.[2]?.[1]), replies?.[3]?.[1]]).to.deep.equal([true, 1]);
      }
    });

    it('are refused above proto-max-bulk-len, as by Valkey', async () => {
      const client = connected().on('error', () => undefined);
      expect(await client.config('GET', 'proto-max-bulk-len')).to.deep.equal([
        'proto-max-bulk-len',
        `${BULK_BYTES_MAX}`,
      ]);
      expect(await client.setrange('grown', BULK_BYTES_MAX, 'x').catch(String)).to.match(
        /ERR string exceeds maximum/,
      );
      const refusal = new Promise((hear) => client.stream.removeAllListeners('data').once('data', hear));
      client.stream.write(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$${BULK_BYTES_MAX + 1}\r\n`);
      expect(String(await refusal)).to.equal('-ERR Protocol error: invalid bulk length\r\n');
    });

    if (count === 1)
      for (const [out, back] of [
        ['backup', 'restore'],
        ['export', 'import'],
      ] as const)
        it(`go through ${out} and ${back}`, async () => {
          const [{ host, port, dir }, client] = [servers[0] as PiazzaServer, connected()];
          const run = async (command: string): Promise<void> => {
            const args = [
              programFile('piazza-client'),
              '--connect',
              `${host}:${port}`,
              command,
              join(dir, out),
            ];
            const { status, err } = await runTool(process.execPath, args);
            expect(status, err).to.equal(0);
          };
          await client.set('result', VALUE);
          await client.hset('job', 'result', VALUE);
          await run(out);
          await client.del('result', 'job', 'n');
          await run(back);
          const found = [await client.getBuffer('result'), await client.hgetBuffer('job', 'result')];
          expect(found.map(isValue)).to.deep.equal([true, true]);
        });
  });
