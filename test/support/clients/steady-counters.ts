/**
 * Counters that are raised all the time, by a client that knows some gateways. To be run as a program, on a machine of a test:
 *
 *     node --import tsx steady-counters.ts PASSWORD_FILE COUNTERS HOST:PORT,…
 *
 * It prints `time oldest` all the time: at `time`, every counter had been raised by a command that was sent after `oldest`.
 * Each reply must be the next number. Otherwise it says what came instead, and ends with status 1.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

import { PiazzaClient } from '../../../src/client/index.ts';

const [, , passwordFile = '', counters = '0', addresses = ''] = process.argv;

const THINK_MS = 20;
const TELL_EVERY_MS = 10;
/** It only ends a wait for what never comes. */
const TIMEOUT_MS = 120_000;

const client = await PiazzaClient.connect({
  addresses: addresses.split(','),
  password: readFileSync(passwordFile, 'utf8').trim(),
  timeoutMs: TIMEOUT_MS,
});
const raisedAt = Array.from({ length: Number(counters) }, () => 0);
let isOver = false;
let longestMs = 0;

async function raise(number: number): Promise<void> {
  const name = `counter:${addresses}:${number}`;
  for (let count = 1; !isOver; count += 1) {
    const sentAt = Date.now();
    const reply = await client.command(['INCR', name]);
    if (reply !== count) throw new Error(`${name}: after ${count - 1} came ${String(reply)}`);
    raisedAt[number] = sentAt;
    longestMs = Math.max(longestMs, Date.now() - sentAt);
    await pause(THINK_MS);
  }
}

process.on('SIGTERM', () => (isOver = true));
const timer = setInterval(() => console.log(`${Date.now()} ${Math.min(...raisedAt)}`), TELL_EVERY_MS);
await Promise.all(raisedAt.map((_, number) => raise(number)));
clearInterval(timer);
await client.close();
console.log(`exact, longest ${longestMs}`);
