/** HOTKEYS beside Redis 8, and on each path of a command in one Redis and in a ring. */
import { expect } from 'chai';

import { RedisConnection } from '../../../support/clients/redis-connection.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { connected, describeWith, redis8, startServer } from '../../../support/processes/real-redis.ts';

const open = async ({ port, host }: { port: number; host?: string }): Promise<RedisConnection> =>
  new RedisConnection(await connected(port, host));

/** Sends the commands, which are separated by semicolons, as a pipeline. Returns the last reply in one line. */
async function ask(client: RedisConnection, lines: string): Promise<string> {
  const commands = lines.split('; ').map((line) => line.split(' ').map((arg) => Buffer.from(arg)));
  const last = (await client.ask(commands)).at(-1)?.toString('latin1') ?? '';
  return last
    .replaceAll(/\$\d+\r\n/g, '')
    .trimEnd()
    .replaceAll('\r\n', ' ');
}

const withoutTimes = (reply: string): string => reply.replaceAll(/(-us|-ms) :\d+/g, '$1');

const STARTS =
  `METRICS|METRICS 1|COUNT 1 CPU|METRICS 0 CPU|METRICS 3 CPU|METRICS x CPU|METRICS 2 CPU|METRICS 1 DISK
  METRICS 2 CPU cpu|METRICS 2 NET NET|METRICS 1 CPU NET|METRICS 2 CPU COUNT 5`.split(/\||\n */);

/** Redis 8.8 refuses `DURATION 0`, and names 1 as the least duration in its error. Later releases and Piazza take it. */
const OPTIONS = `COUNT|COUNT 0|COUNT 65|COUNT x|SAMPLE 0|SAMPLE 2147483648
  SLOTS|SLOTS 0|SLOTS 16385|SLOTS 2 1|SLOTS 1 x|SLOTS 1 16384|SLOTS 2 1 1|SLOTS 1 1 SLOTS 1 2|x y`.split(
  /\||\n */,
);

const COMPARED = [
  ...['', ' x', ' GET x', ' STOP x', ' RESET x', ' START', ' GET', ' STOP', ' RESET'].map(
    (rest) => `HOTKEYS${rest}`,
  ),
  ...STARTS.map((rest) => `HOTKEYS START ${rest}`),
  ...OPTIONS.map((rest) => `HOTKEYS START METRICS 1 CPU ${rest}`),
  'hotkeys start metrics 2 disk cpu sample 3 duration 100; HOTKEYS GET',
  'HOTKEYS START METRICS 1 CPU',
  'HOTKEYS RESET',
  'HOTKEYS STOP',
  'HOTKEYS START METRICS 1 NET COUNT 9 COUNT 2; SET a 1; GET a; GET a; SET b 1; GET c; HOTKEYS GET',
  'HELLO 3; HOTKEYS STOP; HOTKEYS GET',
  'HOTKEYS RESET; HOTKEYS GET',
  'EVAL return(redis.pcall("hotkeys","get")["err"]~=nil) 0',
  'ACL SETUSER u on nopass ~* +@all -@dangerous; AUTH u x; HOTKEYS GET',
];

/** Commands that take different paths, and the bytes that each key is charged. */
const PATHS = [
  ['SET plain 1', { plain: 36 }],
  ['GET plain', { plain: 31 }],
  ['HSET h f v; HGETALL h', { h: 39 + 42 }],
  ['MSET m 1 n 2', { m: 24, n: 24 }],
  ['MULTI; GET plain; INCR i; EXEC', { plain: 24 + 9 + 7, i: 21 + 9 + 4 }],
  ['MULTI; PING; GET plain; EXEC', { plain: 24 + 9 + 7 }],
  ['MULTI; SCRIPT FLUSH; GET plain; EXEC', { plain: 24 + 9 + 7 }],
  ['EVAL return(1) 1 script', { script: 52 }],
  ['BLPOP list 0.01', { list: 40 }],
  ['PIAZZA IN 1 GET other', { other: 56 }],
] as const;

for (const partitions of [1, 4])
  describe(`HOTKEYS with --partitions ${partitions}`, () => {
    let servers: readonly PiazzaServer[];
    let client: RedisConnection;

    /** The bytes by key that are tracked while `work` runs. */
    async function tracked(work: () => Promise<unknown>): Promise<Record<string, number>> {
      expect(await ask(client, 'HOTKEYS START METRICS 1 NET')).to.equal('+OK');
      await work();
      expect(await ask(client, 'INFO hotkeys')).to.equal('# Hotkeys hotkeys-tracking-active:1');
      const [, list = ''] = (await ask(client, 'HOTKEYS STOP; HOTKEYS GET')).split('by-net-bytes');
      return Object.fromEntries(
        [...list.matchAll(/(\w+) :(\d+)/g)].map(([, key, bytes]) => [key, Number(bytes)]),
      );
    }

    before(async () => {
      servers = await startPiazzaServers(partitions === 1 ? 3 : 1, ['--partitions', `${partitions}`]);
      client = await open(servers[0]);
    });

    after(async () => {
      client?.close();
      await removeAll(servers);
    });

    it('charges a command once, at any machine and on any path', async () => {
      for (const server of servers) {
        const other = await open(server);
        await ask(other, 'DEL h i');
        for (const [lines, bytes] of PATHS)
          expect(await tracked(() => ask(other, lines)), lines).to.deep.equal(bytes);
        other.close();
      }
    });

    it('has its own machine in a result that the same transaction resets', async () => {
      await ask(client, 'HOTKEYS START METRICS 1 NET; GET here');
      expect(await ask(client, 'MULTI; HOTKEYS STOP; HOTKEYS GET; HOTKEYS RESET; EXEC')).to.include('here');
    });

    it('charges reads at the port for reads, and no command that is rejected', async () => {
      const other = await open({ host: servers[0].host, port: servers[0].readPort });
      await ask(other, 'ACL WHOAMI');
      expect(await tracked(() => ask(other, 'GET plain; GET plain x'))).to.deep.equal({ plain: 31 });
      await ask(client, 'ACL SETUSER reader on nopass ~a +get');
      expect(await tracked(() => ask(other, 'AUTH reader x; GET plain'))).to.deep.equal({});
      other.close();
    });

    describeWith(redis8(), 'beside Redis 8', (program) => {
      it('has the same replies and errors', async () => {
        const redis = await startServer(program, '--cluster-enabled', partitions === 1 ? 'no' : 'yes');
        const [ours, theirs] = await Promise.all([open(servers[0]), open(redis)]);
        try {
          await ask(ours, 'HOTKEYS RESET');
          await ask(theirs, 'CLUSTER ADDSLOTSRANGE 0 16383');
          // A new Redis Cluster takes no keys for two seconds, so it judges only SLOTS.
          for (const line of COMPARED.filter((one) => partitions === 1 || one.includes('SLOTS')))
            expect(withoutTimes(await ask(ours, line)), line).to.equal(withoutTimes(await ask(theirs, line)));
          const selected =
            'HOTKEYS START METRICS 2 CPU NET SAMPLE 2 SLOTS 3 9 1 2; HOTKEYS STOP; HOTKEYS GET';
          expect(withoutTimes(await ask(ours, selected))).to.equal(withoutTimes(await ask(theirs, selected)));
        } finally {
          for (const connection of [ours, theirs]) connection.close();
          redis.stop();
        }
      });
    });
  });
