/** The works of `large-values.ts`. Each throws if a reply is wrong. Some need what the one before has stored. */
import { Deque } from '../../src/common/util/deque.ts';
import type { Address } from '../../src/common/address.ts';
import { ClientConnection } from '../../src/redis/resp/io/client-connection.ts';

export interface Scene {
  readonly value: Buffer;
  /** How many work at once, where several do. */
  readonly clients: number;
  readonly asked: Address;
  /** Where subscribers are. */
  readonly other: Address;
}

type Args = readonly (string | Buffer)[];

const LAST_BIT = `${2 ** 32 - 1}`;
const BITMAP_BYTES = 2 ** 29;

/** It copies nothing that it sends, because bystanders are timed in the same process. */
class Client {
  readonly #connection: ClientConnection;
  readonly #waiting = new Deque<(reply: Buffer) => void>();

  constructor({ host, port }: Address) {
    this.#connection = new ClientConnection(
      { host, port, keepAliveMs: 0 },
      {
        opened: () => undefined,
        replies: (replies) => replies.forEach((reply) => this.#waiting.shift()?.(reply)),
        closed: (why) => [...this.#waiting].forEach((hear) => hear(Buffer.from(`-${why}`))),
      },
    );
  }

  async next(): Promise<Buffer> {
    const reply = await new Promise<Buffer>((hear) => this.#waiting.push(hear));
    if (reply.toString('latin1', 0, 1) === '-') throw new Error(reply.toString());
    return reply;
  }

  ask(args: Args): Promise<Buffer> {
    const bulks = args.flatMap((arg) => [`$${arg.length}\r\n`, arg, '\r\n']);
    for (const part of [`*${args.length}\r\n`, ...bulks])
      this.#connection.send(typeof part === 'string' ? Buffer.from(part) : part);
    return this.next();
  }

  close(): void {
    this.#connection.close('done');
  }
}

/** The reply to the last one. */
async function ask(at: Address, ...commands: readonly Args[]): Promise<Buffer> {
  const client = new Client(at);
  let reply: Buffer = Buffer.alloc(0);
  for (const args of commands) reply = await client.ask(args);
  client.close();
  return reply;
}

const bulkIn = (reply: Buffer): Buffer => reply.subarray(reply.indexOf('\n') + 1, -2);

function expectEnd(reply: Buffer, end: Buffer | string): void {
  const bytes = typeof end === 'string' ? Buffer.from(end) : end;
  if (!reply.subarray(-2 - bytes.length, -2).equals(bytes))
    throw new Error(`a wrong reply: ${reply.toString('latin1', 0, 40)}`);
}

type Work = (scene: Scene) => Promise<void>;

/** The last command must end its reply with the value. */
const giving =
  (commandsOf: (value: Buffer) => readonly Args[]): Work =>
  async ({ asked, value }) =>
    expectEnd(await ask(asked, ...commandsOf(value)), value);

const many =
  (work: (scene: Scene, key: string) => Promise<void>): Work =>
  async (scene) =>
    void (await Promise.all(Array.from({ length: scene.clients }, (_, at) => work(scene, `many-${at}`))));

const set = async ({ asked, value }: Scene, key = 'string'): Promise<void> =>
  expectEnd(await ask(asked, ['SET', key, value]), 'OK');

const get = async ({ asked, value }: Scene, key = 'string'): Promise<void> =>
  expectEnd(await ask(asked, ['GET', key]), value);

async function publish({ asked, other, value }: Scene): Promise<void> {
  const subscriber = new Client(other);
  await subscriber.ask(['SUBSCRIBE', 'news']);
  const [message] = await Promise.all([subscriber.next(), ask(asked, ['PUBLISH', 'news', value])]);
  subscriber.close();
  expectEnd(message, value);
}

async function restore(at: Address, key: string, ...then: readonly Args[]): Promise<Buffer> {
  const payload = bulkIn(await ask(at, ['DUMP', key]));
  return ask(at, ['RESTORE', 'restored', '0', payload, 'REPLACE'], ...then);
}

async function bitmap({ asked }: Scene, make: Args, ones: number): Promise<void> {
  await ask(asked, ['SETBIT', 'bits', LAST_BIT, '1'], make);
  if (bulkIn(await ask(asked, ['GET', 'result'])).length !== BITMAP_BYTES) throw new Error('a wrong length');
  expectEnd(await restore(asked, 'result', ['BITCOUNT', 'restored']), `:${ones}`);
}

/** As Celery stores a result. It has the value twice. */
const transaction = giving((value) => [
  ['MULTI'],
  ['SETEX', 'result', '100', value],
  ['PUBLISH', 'result', value],
  ['EXEC'],
  ['GET', 'result'],
]);

export const WORKS: Readonly<Record<string, Work>> = {
  set,
  get,
  overwrite: set,
  restore: async ({ asked, value }) => expectEnd(await restore(asked, 'string', ['GET', 'restored']), value),
  getdel: giving(() => [['GETDEL', 'string']]),
  hash: giving((value) => [
    ['HSET', 'hash', 'small', '1', 'large', value],
    ['HSET', 'hash', 'other', '2'],
    ['HGET', 'hash', 'large'],
  ]),
  list: giving((value) => [
    ['RPUSH', 'list', value],
    ['LPOP', 'list'],
  ]),
  'list-of-two': giving((value) => [
    ['RPUSH', 'list', value],
    ['RPUSH', 'list', value],
    ['LPOP', 'list'],
    ['BLPOP', 'list', '0'],
  ]),
  stream: giving((value) => [
    ['XADD', 'stream', '*', 'result', value],
    ['XRANGE', 'stream', '-', '+'],
  ]),
  'script-in': giving((value) => [
    ['EVAL', "redis.call('SET', KEYS[1], ARGV[1])", '1', 'scripted', value],
    ['GET', 'scripted'],
  ]),
  'script-out': giving(() => [['EVAL_RO', "return redis.call('GET', KEYS[1])", '1', 'scripted']]),
  transaction: (scene) => transaction({ ...scene, value: scene.value.subarray(scene.value.length / 2) }),
  publish,
  'many-set': many(set),
  'many-get': many(get),
  'sparse-bitmap': (scene) => bitmap(scene, ['BITOP', 'AND', 'result', 'bits', 'bits'], 1),
  'dense-bitmap': (scene) => bitmap(scene, ['BITOP', 'NOT', 'result', 'bits'], 8 * BITMAP_BYTES - 1),
};
