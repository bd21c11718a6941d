#!/usr/bin/env node
/**
 * `piazza-probe PATH [SECONDS]`: asks the server in this container until it answers 200, for so many seconds, or once. The image has
 * no curl. The server writes its address into PIAZZA_PROBE_FILE; without that file, port and TLS follow from the environment.
 *
 * `piazza-probe /safez SECONDS --before-stop SERVICE` waits until this pod of a StatefulSet may stop.
 */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

const ANSWER_MS_MAX = 3_000;
const AGAIN_MS = 500;

/** Longer than a failover, during which no pod is ready. */
const UNREADY_MS_MAX = 15_000;

/** Enough for a pod to get its SIGTERM, and for the next one to hear of it. */
const TURN_MS = 3_000;

const [path = '/readyz', seconds = '0', mode, service] = process.argv.slice(2);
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

async function ask(path) {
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

async function untilOk(end) {
  let answer = await ask(path);
  while (!answer.isOk && performance.now() < end) answer = await pause(AGAIN_MS).then(() => ask(path));
  return answer;
}

/** A name server that is out of order gives another error. */
const isUninstalled = () =>
  lookup(service).then(
    () => false,
    ({ code }) => code === 'ENOTFOUND',
  );

/**
 * Pods that are deleted together would all hear at once that one may stop. So the answer must stay ok for a time that grows with the
 * ordinal: the lowest stops first, which ends the ok for the others. A pod that serves nothing has no reason to wait.
 */
async function untilDispensable(end) {
  const turnMs = TURN_MS * Number(/\d*$/.exec(hostname().split('.')[0])[0]);
  let [okSince, readyAt] = [undefined, performance.now()];
  for (; ; await pause(AGAIN_MS)) {
    const answer = await ask(path);
    const isReady = answer.isOk || (await ask('/readyz')).isOk;
    const now = performance.now();
    okSince = answer.isOk ? (okSince ?? now) : undefined;
    if (isReady) readyAt = now;
    if (now >= end || (answer.isOk && now - okSince >= turnMs)) return answer;
    if (now - readyAt >= UNREADY_MS_MAX)
      return { isOk: false, said: `this pod serves nothing: ${answer.said}` };
    if (!answer.isOk && (await isUninstalled()))
      return { isOk: false, said: `the Service ${service} is gone` };
  }
}

const wait = mode === '--before-stop' ? untilDispensable : untilOk;
const answer = await wait(performance.now() + Number(seconds) * 1_000);
process.stdout.write(`${answer.said}\n`);
process.exitCode = answer.isOk ? 0 : 1;
