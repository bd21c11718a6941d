/** Reads one key again and again, in a process of its own, so that no other client's work counts as its wait. It prints the times. */
import { Redis } from 'ioredis';

import { pause } from '../support/processes/program.ts';

const [host, port, key] = process.argv.slice(2);
const client = new Redis({ host, port: Number(port) });
const times: number[] = [];
await client.get(key);
process.stdout.write('ready\n');
process.stdin.resume();
for (; !process.stdin.readableEnded; await pause(1)) {
  const began = performance.now();
  await client.get(key);
  times.push(performance.now() - began);
}
client.disconnect();
process.stdout.write(`${JSON.stringify(times.sort((a, b) => a - b))}\n`);
