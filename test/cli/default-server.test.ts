/** Where `piazza-client` connects, and as whom. */
import { expect } from 'chai';

import type { ConnectOptions } from '../../src/client/client.ts';
import type { World } from '../../src/cli/world.ts';
import { ConnectionError, type Dial } from '../../src/client/io/replies.ts';
import { Failure, type Reply } from '../../src/common/reply.ts';
import { mapCluster, stringWorld, told } from './string-world.ts';

const PIAZZA = new Failure("ERR wrong number of arguments for 'piazza' command");
const REDIS = new Failure("ERR unknown command 'PIAZZA'");

/** By port: the reply to the first command, or why none comes. Nobody listens at the others. */
type Ports = Readonly<Record<number, Reply | string>>;

async function connected(ports: Ports, argv: readonly string[], env: World['env'] = {}) {
  const dials: Dial[] = [];
  let options: ConnectOptions = {};
  const world = stringWorld(mapCluster(), {
    env,
    repliesTo: async function* (_, dial) {
      dials.push(dial);
      const reply = ports[dial.port] ?? 'connection refused';
      if (typeof reply === 'string') throw new ConnectionError(dial, reply);
      yield reply;
    },
    connect: (given) => {
      options = given;
      return Promise.resolve(mapCluster());
    },
  });
  world.files.set('c.json', '{ "connect": ["redis://:filed@f/3"] }').set('password', 'kept\n');
  return { ...(await told(world, ...argv, 'status')), options, at: options.addresses?.join(' '), dials };
}

describe('piazza-client without an address', () => {
  const cases: readonly (readonly [string, Ports, string])[] = [
    ['a coordination server before a piazza-server', { 7000: PIAZZA, 6379: PIAZZA }, '7000'],
    ['a piazza-server if nobody listens at 7000', { 6379: PIAZZA }, '6379'],
    ['no Valkey that wants a password', { 6379: new Failure('NOAUTH Authentication required.') }, '7000'],
    ['no Redis', { 6379: REDIS }, '7000'],
    ['no other cluster while the first is slow', { 7000: 'no answer in time', 6379: PIAZZA }, '7000'],
    ['7000 if nobody is there yet', {}, '7000'],
  ];
  for (const [what, ports, port] of cases)
    it(`takes ${what}`, async () => {
      expect((await connected(ports, [])).at).to.equal(`127.0.0.1:${port}`);
    });

  it('sends no password while it looks', async () => {
    const { dials } = await connected({ 6379: REDIS }, ['-a', 'secret']);
    expect(dials.map(({ login }) => login)).to.deep.equal([undefined, undefined]);
  });

  it('looks at the host of -h in the same way', async () => {
    expect((await connected({ 6379: PIAZZA }, ['-h', '::1'])).at).to.equal('[::1]:6379');
  });
});

describe('piazza-client with an address', () => {
  const ways: readonly (readonly [readonly string[], World['env'], string])[] = [
    [['--connect', '127.0.0.1:7000'], {}, '127.0.0.1:7000'],
    [[], { PIAZZA_CONNECT: '127.0.0.1:7000' }, '127.0.0.1:7000'],
    [['-p', '7000'], {}, '127.0.0.1:7000'],
    [['-h', 'db', '-p', '1'], { PIAZZA_CONNECT: 'other:2' }, 'db:1'],
    [['-u', 'redis://db'], {}, 'db:6379'],
    [[], { PIAZZA_CONNECT: 'redis://a,redis://b' }, 'a:6379 b:6379'],
    [['--config', 'c.json'], {}, 'f:6379'],
  ];
  for (const [argv, env, address] of ways)
    it(`looks nowhere else: ${argv.join(' ')} ${env['PIAZZA_CONNECT'] ?? ''}`, async () => {
      const { at, dials } = await connected({ 6379: PIAZZA }, argv, env);
      expect([at, dials]).to.deep.equal([address, []]);
    });

  it('logs in as its URL says, unless an option says otherwise', async () => {
    const url = ['--connect', 'rediss://ada:secret@db'];
    const { options } = await connected({}, url, { PIAZZA_PASSWORD: 'other' });
    expect(options).to.include({ user: 'ada', password: 'secret' });
    expect(options.tls).to.be.an('object');
    expect((await connected({}, [...url, '--user', 'bob'])).options.user).to.equal('bob');
    expect(String((await connected({}, [...url, '--password-file', 'password'])).options.password)).to.equal(
      'kept',
    );
  });

  it('takes the password of a URL to no other server', async () => {
    const { options } = await connected({}, ['-p', '1'], { PIAZZA_CONNECT: 'redis://:secret@db' });
    expect(options.password).to.equal(undefined);
  });

  for (const argv of [
    ['-p', '0'],
    ['-p', 'x'],
    ['-h', 'db:1'],
    ['-h', 'a', '-u', 'redis://b'],
    ['-n', '16384'],
  ])
    it(`refuses ${argv.join(' ')}`, async () => {
      expect(await connected({}, argv)).to.include({ status: 2, at: undefined });
    });
});
