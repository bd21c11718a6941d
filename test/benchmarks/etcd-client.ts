/**
 * `SET` and `GET` at etcd, as its gRPC calls `Put` and `Range`. Reads are linearizable, which is etcd's default.
 *
 * All calls share one HTTP/2 connection, as in etcd's own client. gRPC has no pipelines, so a load has as many calls under way
 * as all its pipelines have commands.
 */
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';

import { ANY, type Client, type Done, withNumber } from './everyday-clients.ts';
import type { Contender } from './everyday-contenders.ts';
import { percentile } from './open-load.ts';

const METHODS: Readonly<Record<string, string>> = { SET: 'Put', GET: 'Range' };
const HEADERS = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' };
const FILLING_CALLS = 800;

/** A `RangeResponse` ends with its count of keys, which is its field 4. */
const ONE_KEY = Buffer.from([4 << 3, 1]);

/** The key and the value are the fields 1 and 2. Together they must be ASCII, and shorter than 124 bytes. */
function frameOf(fields: readonly string[]): Buffer {
  const message = fields
    .map((text, at) => String.fromCharCode(((at + 1) << 3) | 2, text.length) + text)
    .join('');
  return Buffer.from(`\0\0\0\0${String.fromCharCode(message.length)}${message}`, 'latin1');
}

function call(session: ClientHttp2Session, [name, ...fields]: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let outcome: IncomingHttpHeaders = {};
    const check = (): void => {
      const isMissing = name === 'GET' && !Buffer.concat(chunks).subarray(-ONE_KEY.length).equals(ONE_KEY);
      if (outcome['grpc-status'] === '0' && !isMissing) resolve();
      else reject(new Error(`${name} ${fields[0]} has failed, or found no key: ${JSON.stringify(outcome)}`));
    };
    session
      .request({ ':path': `/etcdserverpb.KV/${METHODS[name]}`, ...HEADERS })
      // A call that fails at once has its status in the headers.
      .on('response', (headers) => (outcome = headers))
      .on('trailers', (trailers: IncomingHttpHeaders) => (outcome = trailers))
      .on('data', (chunk: Buffer) => chunks.push(chunk))
      .on('error', reject)
      .on('close', check)
      .end(frameOf(fields));
  });
}

interface Calls {
  readonly count: number;
  readonly underWay: number;
  readonly commandOf: (number: number) => readonly string[];
}

async function callAll({ host, port }: Contender, { count, underWay, commandOf }: Calls): Promise<Done> {
  // The calls report an error of their session.
  const session = connect(`http://${host}:${port}`).on('error', () => undefined);
  const latencies: number[] = [];
  const [began, used] = [performance.now(), process.cpuUsage()];
  let sent = 0;
  const go = async (): Promise<void> => {
    while (sent < count) {
      const asked = performance.now();
      await call(session, commandOf(sent++));
      latencies.push(performance.now() - asked);
    }
  };
  await Promise.all(Array.from({ length: underWay }, go)).finally(() => session.destroy());
  const perSecond = (1_000 * count) / (performance.now() - began);
  const { user, system } = process.cpuUsage(used);
  return { perSecond, p999: percentile(latencies, 0.999), clientMicros: (user + system) / count };
}

export const ETCD_CLIENT: Client = {
  name: "gRPC over Node's `http2`, which checks every reply",
  canSend: (_, { args }) => args[0] in METHODS,
  send(at, { args, connections, pipeline, keys }, count) {
    const commandOf = (): readonly string[] =>
      args.map((arg) => (arg.includes(ANY) ? withNumber(arg, Math.floor(Math.random() * keys)) : arg));
    return callAll(at, { count, underWay: connections * pipeline, commandOf });
  },
  async fill(at, commands) {
    await callAll(at, {
      count: commands.length,
      underWay: FILLING_CALLS,
      commandOf: (number) => commands[number],
    });
  },
};
