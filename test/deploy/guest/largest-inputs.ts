/** The manual's `docker run`, with 1 GiB, under inputs just below and above its limits. The kernel may kill nothing. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { times } from '../../nemesis/memory/series.ts';
import { say } from '../say.ts';
import { type Guest, GUEST_ADDRESS } from './guest.ts';
import { startWithImage, untilHealthy } from './image.ts';

const MIB = 2 ** 20;
const PASSWORD = 'for-the-guest';
const REFUSAL = /^LIMIT (?!the script takes too much time)/;

type Input = (redis: Redis) => Promise<unknown>;

const SERVED: Record<string, Input> = {
  'a value of 64 MiB': (redis) => redis.set('value', Buffer.alloc(64 * MIB, 'a')),
  'its reading': async (redis) => expect(await redis.getBuffer('value')).to.have.length(64 * MIB),
  'a list of 200,000 elements': (redis) => redis.call('RPUSH', ['list', ...times(200_000, String)]),
  'a document of 100,000 objects': (redis) =>
    redis.call('JSON.SET', 'json', '$', JSON.stringify(times(100_000, (id) => ({ id, name: `n${id}` })))),
  'a document of 20 million arrays': (redis) =>
    redis.call('JSON.SET', 'arrays', '$', `[${'[],'.repeat(20e6)}[]]`),
};

const REFUSED: Record<string, Input> = {
  'a value of one byte more': (redis) => redis.set('value', Buffer.alloc(64 * MIB + 1, 'a')),
  'a reply of 1.2 GiB': (redis) => redis.mgetBuffer(times(20, () => 'value')),
  'a path with 20 million matches': (redis) => redis.call('JSON.GET', 'arrays', '$[*]'),
  'a script that keeps 2 GB': (redis) =>
    redis.eval(
      'local t = {} for i = 1, 2000 do t[i] = string.rep("a", 1e6) .. i end for i = 1, #t do t[i]:byte(5) end',
      0,
    ),
};

export async function sendLargestInputs(guest: Guest): Promise<void> {
  await startWithImage(guest);
  await guest.sh(`docker run -d --name piazza -m 1g \
    --read-only --stop-timeout 15 -v piazza:/data -p 6379:6379 -e PIAZZA_PASSWORD=${PASSWORD} piazza`);
  await untilHealthy(guest, 'piazza');
  expect(await guest.sh('docker exec piazza stat -c %u /proc/1')).to.equal('999');
  const options = { host: GUEST_ADDRESS, password: PASSWORD, retryStrategy: () => null };
  const redis = new Redis(options);
  for (const [name, input] of Object.entries(SERVED)) {
    expect(await input(redis).then(() => 'served', messageOf), name).to.equal('served');
    say(`${name} is served`);
  }
  for (const [name, input] of Object.entries(REFUSED)) {
    const answer = await input(redis).then(() => 'served', messageOf);
    expect(answer, name).to.match(REFUSAL);
    say(`${name} is refused: ${answer}`);
  }

  // When clients together hold too much, the server may disconnect one.
  const clients = times(8, () => new Redis(options).on('error', () => undefined));
  const value = Buffer.alloc(64 * MIB, 'b');
  const answers = await Promise.all(
    clients.map((client, at) => client.set(`value${at}`, value).catch(messageOf)),
  );
  expect(answers).to.include('OK');
  for (const [at, answer] of answers.entries())
    if (answer === 'OK') expect(await redis.strlen(`value${at}`)).to.equal(value.length);
  say(`eight values of 64 MiB at once: ${[...new Set(answers)].join('; ')}`);

  expect([await redis.strlen('value'), await redis.call('JSON.ARRLEN', 'json')]).to.deep.equal([
    64 * MIB,
    100_000,
  ]);
  expect(await guest.sh('docker exec piazza cat /sys/fs/cgroup/memory.events')).to.match(/^oom_kill 0$/m);
  expect(
    await guest.sh(`docker stop piazza >/dev/null; docker inspect --format '{{.State.ExitCode}}' piazza`),
  ).to.equal('0');
}

const messageOf = (error: Error): string => error.message;
