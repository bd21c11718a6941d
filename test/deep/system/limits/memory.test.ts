/** Inputs that need more memory than a small machine has (V1, V3). */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import { smallMachine } from '../../../support/processes/small-machine.ts';

const arrayOf = (element: string, count: number): string => `[${`${element},`.repeat(count - 1)}${element}]`;

/** Garbage may fill the memory until its next collection, which a slow machine postpones. Other errors are thrown. */
async function withRoom<T>(ask: () => Promise<T>): Promise<T> {
  let reply: Promise<T>;
  const hasRoom = async (): Promise<boolean> => {
    reply = ask();
    return !String(await reply.catch(String)).includes('other work holds the memory');
  };
  await until('given room', hasRoom, { pollMs: 200 });
  return reply;
}

describe('a piazza-server with little memory', () => {
  let servers: readonly PiazzaServer[] = [];
  let clients: Redis[] = [];

  async function start(
    count: number,
    prefix: readonly string[],
    args: readonly string[] = [],
  ): Promise<void> {
    servers = piazzaServers(count, args);
    for (const server of servers) server.prefix = prefix;
    await Promise.all(servers.map((server) => server.start()));
    await untilHealthy(servers);
    clients = servers.map(({ host, port }) => new Redis({ host, port, retryStrategy: () => undefined }));
  }

  const errorOf = (client: Redis, name: string, ...args: readonly string[]): Promise<string> =>
    client.call(name, ...args).then(
      () => 'no error',
      (error: Error) => error.message,
    );

  afterEach(async () => {
    const ended = servers.filter(({ program }) => program.isOver).map(({ program }) => program.tail);
    for (const client of clients) client.disconnect();
    await removeAll(servers);
    expect(ended).to.deep.equal([]);
  });

  it('refuses a script whose strings take their memory only when they are read', async () => {
    await start(1, smallMachine(512));
    for (const lazy of [
      's .. i',
      'string.rep("a", 1e6)',
      'select(2, pcall(function() error(s) end))',
      'redis.error_reply(s).err',
    ]) {
      const making = `local s, t = string.rep("a", 1e6), {} for i = 1, 2000 do t[i] = ${lazy} end`;
      const error = await errorOf(clients[0], 'EVAL', `${making} for i = 1, #t do t[i]:byte(5) end`, '0');
      expect(error, lazy).to.match(/^LIMIT/);
    }
  });

  it('refuses a script that reads such strings without a loop, or two large ones at once', async () => {
    await start(1, smallMachine(512));
    const unwinding = (bytes: number, read: (value: string) => string) => `
      local s, t, set = string.rep('0', ${bytes}), {}, {}
      for i = 1, 4e8 / #s + 2000 do t[i] = s .. '1' end
      set[t[1]] = true
      local function f(i)
        local n
        if i + 2000 <= #t then f(i + 1000) end
        ${Array.from({ length: 1_000 }, (_, at) => `n = ${read(`t[i + ${at}]`)}`).join(' ')}
      end
      f(1)`;
    const twoLarge = `local p = string.rep('a', 13e6) local s = p for i = 2, 10 do s = s .. p end
      local a, b = s .. 'x', s .. 'x'`;
    for (const [name, script] of Object.entries({
      keys: unwinding(8_000, (value) => `set[${value}]`),
      numbers: unwinding(1_000, (value) => `-${value}`),
      equal: `${twoLarge} return a == b`,
      less: `${twoLarge} return a < b`,
    }))
      expect(await errorOf(clients[0], 'EVAL', script, '0'), name).to.match(/^LIMIT/);
    expect(await clients[0].call('EVAL', `${twoLarge} return a:len() + b:len()`, '0')).to.equal(260_000_002);
  });

  it('refuses libraries whose descriptions do not fit, and lists the others', async () => {
    await start(1, smallMachine(512));
    const load = (at: number) => `#!lua name=l${at}
      local s = ('a'):rep(1e6)
      for i = 1, 10 do
        redis.register_function{function_name = 'f${at}_' .. i, description = s .. i, callback = function() end}
      end`;
    let [loaded, refusal] = [0, ''];
    while (refusal === '' && loaded < 40)
      await clients[0].call('FUNCTION', 'LOAD', load(loaded)).then(
        () => (loaded += 1),
        (error: Error) => (refusal = error.message),
      );
    expect(refusal).to.match(/^LIMIT/);
    expect(await clients[0].call('FUNCTION', 'LIST', 'LIBRARYNAME', 'l1')).to.have.length(1);
  });

  it("refuses a function that keeps such strings in its library's variables, before another reads them", async () => {
    await start(1, smallMachine(512));
    const library = `#!lua name=lazy
      local t = {}
      redis.register_function('add', function() local s = string.rep('a', 1e6) for i = 1, 5 do t[#t + 1] = s .. i end end)
      redis.register_function('read', function() for i = 1, #t do t[i]:byte(5) end end)`;
    await clients[0].call('FUNCTION', 'LOAD', library);
    const errors = new Set<string>();
    for (let call = 0; call < 200; call += 1)
      errors.add(await errorOf(clients[0], 'FCALL', 'add', '1', 'key'));
    expect([...errors].map((error) => error.slice(0, 8))).to.deep.equal(['no error', 'LIMIT th']);
    expect(await errorOf(clients[0], 'FCALL', 'read', '1', 'key')).to.equal('no error');
  });

  it('fails searches while a document of 14 MB does not fit its index, at three machines of 1 GiB', async () => {
    await start(3, smallMachine(1_024));
    const [client] = clients;
    const tags = arrayOf('"a"', 1_800_000);
    await client.call(
      'FT.CREATE',
      ...'j ON JSON PREFIX 1 j: SCHEMA $.g[*] AS g TAG $.h[*] AS h TAG'.split(' '),
    );
    await client.call('JSON.SET', 'j:1', '$', `{"g":${tags},"h":${tags}}`);
    await client.call('JSON.SET', 'j:2', '$', '{"g":["a"]}');
    for (const one of clients)
      expect(await errorOf(one, 'FT.SEARCH', 'j', '@g:{a}')).to.match(/^LIMIT .* the document "j:1"/);
    expect(JSON.stringify(await client.call('FT.INFO', 'j'))).to.contain('LIMIT the values');
    expect(await client.call('JSON.ARRLEN', 'j:1', '.g')).to.equal(1_800_000);
    await client.call('DEL', 'j:1');
    expect(await client.call('FT.SEARCH', 'j', '@g:{a}', 'NOCONTENT').then(JSON.stringify)).to.contain('j:2');
  });

  it('refuses to increment a million numbers, at each of three machines of 512 MiB', async () => {
    await start(3, smallMachine(512));
    await clients[0].call('JSON.SET', 'o', '$', arrayOf('1', 1_000_000));
    for (const client of clients)
      expect(await errorOf(client, 'JSON.NUMINCRBY', 'o', '$[*]', '1')).to.match(/^LIMIT (?!temporary)/);
    expect(await clients[1].call('JSON.GET', 'o', '$[0,-1]')).to.equal('[1,1]');
    await clients[2].call('JSON.NUMINCRBY', 'o', '$[0:50000]', '1');
  });

  it('refuses a reply from many partitions that does not fit, and keeps no lock', async () => {
    await start(1, smallMachine(512), ['--partitions', '32']);
    const [client] = clients;
    const keys = Array.from({ length: 1_000 }, (_, at) => `k${at % 20}`);
    for (const key of new Set(keys)) await withRoom(() => client.set(key, 'v'.repeat(1 << 20)));
    expect(await errorOf(client, 'MGET', ...keys)).to.match(/^LIMIT /);
    expect(await client.multi().incr('n').mget(keys).exec().catch(String)).to.include('LIMIT ');
    expect(await withRoom(() => client.exists('n'))).to.equal(0);
    expect(await withRoom(() => client.del(...new Set(keys)))).to.equal(20);
  });

  it('refuses what hundreds of connections would keep, each under 1 MiB', async () => {
    await start(1, smallMachine(512));
    const commandsOf = (text: string): readonly (readonly string[])[] => [
      ['CLIENT', 'SETNAME', text.padEnd(900_000, 'a')],
      ['WATCH', ...Array.from({ length: 15 }, (_, at) => `${text}.${at}`.padEnd(60_000, 'a'))],
    ];
    let error = '';
    for (let at = 0; at < 300; at += 1) {
      const client = clients[0].duplicate();
      clients.push(client);
      for (const [name, ...args] of commandsOf(`${at}`)) error = await errorOf(client, name, ...args);
    }
    expect(error).to.match(/^LIMIT temporary/);
    expect(await clients[0].set('a', '1')).to.equal('OK');
  });

  it('follows a heap of 256 MiB on a large machine', async () => {
    await start(1, ['env', 'NODE_OPTIONS=--max-old-space-size=256']);
    await clients[0].call('JSON.SET', 'o', '$', arrayOf('1', 2_000_000));
    expect(await errorOf(clients[0], 'JSON.NUMINCRBY', 'o', '$[*]', '1')).to.match(/^LIMIT /);
  });

  it('follows --memory-limit, whatever its heap may take', async () => {
    await start(1, [], ['--memory-limit', '256mb']);
    expect((await servers[0].get('/metrics')).text).to.match(/^piazza_memory_limit_bytes.* 268435456$/m);
    await clients[0].call('JSON.SET', 'o', '$', arrayOf('1', 500_000));
    expect(await errorOf(clients[0], 'JSON.NUMINCRBY', 'o', '$[*]', '1')).to.match(/^LIMIT /);
  });

  it('survives paths over a million values beside 9,000 indexes, with 1 GiB', async () => {
    await start(1, smallMachine(1_024));
    const [client] = clients;
    const creations = Array.from({ length: 9_000 }, (_, at) =>
      client.call('FT.CREATE', ...`e${at} PREFIX 1 e${at}: SCHEMA t TEXT g TAG n NUMERIC`.split(' ')),
    );
    await Promise.all(creations);
    await client.call('JSON.SET', 'r', '$', arrayOf('{"ok":true}', 1_000_000));
    await client.call(
      'JSON.SET',
      'o',
      '$',
      `{${Array.from({ length: 2e6 }, (_, at) => `"${at}":1`).join()}}`,
    );
    for (const line of ['JSON.SET r $[*].ok false', 'JSON.GET r $..*', 'JSON.NUMINCRBY o $.* 1']) {
      const [name, ...args] = line.split(' ');
      expect(await errorOf(client, name, ...args), line).to.match(/^LIMIT |^no error$/);
    }
  });
});
