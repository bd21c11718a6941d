#!/usr/bin/env node
/**
 * `piazza-probe PATH [SECONDS]`: asks the server in this container until it answers 200, for so many seconds, or once. The image has
 * no curl. The server writes its address into PIAZZA_PROBE_FILE; without that file, port and TLS follow from the environment.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

const ANSWER_MS_MAX = 3_000;
const AGAIN_MS = 1_000;

const [path = '/readyz', seconds = '0'] = process.argv.slice(2);
const { PIAZZA_PORT, PIAZZA_HTTP_PORT, PIAZZA_TLS_CERT, PIAZZA_PROBE_FILE } = process.env;

function address() {
  try {
    return JSON.parse(readFileSync(PIAZZA_PROBE_FILE, 'utf8'));
  } catch {
    // Kubernetes sets PIAZZA_PORT=tcp://… for a Service of that name.
    const port = Number(PIAZZA_HTTP_PORT) || (Number(PIAZZA_PORT) || 6379) + 80;
    return { host: 'localhost', port, isTls: Boolean(PIAZZA_TLS_CERT) };
  }
}

async function ask() {
  const { host, port, isTls } = address();
  if (port === 0) return { isOk: true, said: 'the server has started, and has no HTTP port' };
  const { get } = await import(isTls ? 'node:https' : 'node:http');
  // The certificate is for other names, and nothing secret is sent.
  const options = { host, port, path, agent: false, rejectUnauthorized: false };
  try {
    const [response] = await once(
      get({ ...options, signal: AbortSignal.timeout(ANSWER_MS_MAX) }),
      'response',
    );
    return { isOk: response.statusCode === 200, said: (await text(response)).trim() };
  } catch (error) {
    return { isOk: false, said: `no answer at port ${port}: ${error.code ?? error.message}` };
  }
}

const end = performance.now() + Number(seconds) * 1_000;
let answer = await ask();
while (!answer.isOk && performance.now() < end) answer = await pause(AGAIN_MS).then(ask);
process.stdout.write(`${answer.said}\n`);
process.exitCode = answer.isOk ? 0 : 1;
