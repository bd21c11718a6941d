/**
 * Ports for the servers that tests start.
 *
 * Test programs run at the same time, and a server binds its port only a moment after the port was chosen. So each test
 * program takes a range of its own. It holds the range by listening at its first port, and the system gives it back when
 * the program ends, however it ends.
 *
 * All ranges are below the ports that systems pick for outgoing connections, so that a redial cannot meet itself there.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

const FIRST = 12_000;
const RANGES = 18;
const RANGE_PORTS = 1_000;

interface Range {
  readonly first: number;
  /** How many of its ports were given out since it began. */
  given: number;
}

let range: Promise<Range> | undefined;

/** A number that is free for TCP and UDP, and that nobody else who asks here is given soon. */
export async function freePort(): Promise<number> {
  const mine = await (range ??= takeRange());
  for (let tries = 1; tries < RANGE_PORTS; tries += 1) {
    mine.given += 1;
    const port = mine.first + 1 + (mine.given % (RANGE_PORTS - 1));
    if ((await isFreeForTcp(port)) && (await isFreeForUdp(port))) return port;
  }
  throw new Error(`no port from ${mine.first} to ${mine.first + RANGE_PORTS - 1} is free`);
}

async function takeRange(): Promise<Range> {
  for (let number = 0; number < RANGES; number += 1) {
    const first = FIRST + number * RANGE_PORTS;
    const guard = await listening(first);
    guard?.unref();
    if (guard !== undefined) return { first, given: 0 };
  }
  throw new Error(`${RANGES} other test programs run already, and have all the ports`);
}

/** Undefined: somebody else has the port. */
async function listening(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
    return server;
  } catch {
    return undefined;
  }
}

async function isFreeForTcp(port: number): Promise<boolean> {
  const server = await listening(port);
  if (server === undefined) return false;
  server.close();
  await once(server, 'close');
  return true;
}

const isFreeForUdp = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = createSocket('udp4').once('error', () => resolve(false));
    socket.bind(port, '127.0.0.1', () => socket.close(() => resolve(true)));
  });
