/** Redis commands as the arguments of `piazza-client`. */
import { expect } from 'chai';

import type { CommandOptions } from '../../../src/client/client.ts';
import { RefusedError } from '../../../src/client/errors.ts';
import { OK, type Reply } from '../../../src/common/reply.ts';
import { mapCluster, stringWorld, told } from '../string-world.ts';

async function sent(line: string, reply: Reply | Error = OK) {
  const calls: (CommandOptions & { readonly args: string })[] = [];
  const cluster = mapCluster({
    command: (args, options) => {
      calls.push({ ...options, args: args.join(' ') });
      return reply instanceof Error ? Promise.reject(reply) : Promise.resolve(reply);
    },
  });
  return { ...(await told(stringWorld(cluster), ...line.split(' '))), call: calls[0] };
}

describe('a Redis command as the arguments of piazza-client', () => {
  const lines = [
    ['set k v EX 10', 'set k v EX 10'],
    ['del a b', 'del a b'],
    ['GET k', 'GET k'],
    ['--timeout 9 zrangebyscore z -inf +inf LIMIT 0 -1 -n 0', 'zrangebyscore z -inf +inf LIMIT 0 -1'],
    ['rpush l 007 1e3 true - -- -n --json', 'rpush l 007 1e3 true - -n --json'],
    ['client help', 'client help'],
    ['xadd s * a b', 'xadd s * a b'],
  ] as const;
  for (const [line, args] of lines)
    it(`is sent as it was typed: ${line}`, async () => {
      expect((await sent(line)).call?.args).to.equal(args);
    });

  it('runs in the database of -n, if it is about keys', async () => {
    expect((await sent('-n 5 hset h a b')).call?.database).to.equal(5);
    expect((await sent('-u redis://db/6 dbsize')).call?.database).to.equal(6);
    expect((await sent('-n 5 info')).call?.database).to.equal(0);
  });

  it('is not sent again after silence if it may write, as a script may', async () => {
    expect((await sent('eval x 0')).call?.purpose).to.equal('write');
    expect((await sent('eval_ro x 0')).call?.purpose).to.equal('read');
  });

  it('prints its reply raw into a pipe, or as JSON', async () => {
    const reply = [Buffer.from('a'), 2, undefined, [Buffer.from([0xff])]];
    expect((await sent('mget a', reply.slice(0, 3))).out).to.equal('a\n2\n\n');
    expect((await sent('--json mget a', reply)).out).to.equal('["a",2,null,[{"base64":"/w=="}]]\n');
  });

  it('ends with status 1 if it is refused', async () => {
    const refused = await sent('incr k', new RefusedError('WRONGTYPE', 'no'));
    expect(refused).to.deep.include({ status: 1, err: ['WRONGTYPE no'] });
  });

  it('prints all that comes after SUBSCRIBE, over a connection of its own', async () => {
    const world = stringWorld(mapCluster(), {
      repliesTo: async function* ([, channel = '']) {
        yield* [1, [Buffer.from('message'), Buffer.from(channel)]];
      },
    });
    expect((await told(world, '-p', '1', 'subscribe', 'c')).out).to.equal('1\nmessage\nc\n');
  });

  it('leaves the commands that take all databases no -n to ignore', async () => {
    expect(await sent('-n 5 import f')).to.include({ status: 2, call: undefined });
  });

  it('leaves -h alone to the help', async () => {
    expect((await sent('set k -h')).status).to.equal(2);
    const { status, out } = await sent('-h');
    expect([status, out.includes('any Redis command')]).to.deep.equal([0, true]);
  });
});
