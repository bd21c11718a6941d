/**
 * The CPU priority and scheduling policy of a server.
 *
 * A server that has to wait for a processor answers late, and is declared dead if that goes on. Root may ask for ten
 * times the usual share, which the service files in deploy/systemd provide. Other users keep the usual share, and so
 * does a server that was started with `nice`.
 *
 * Servers that share a processor preempt each other whenever input arrives, so each event-loop turn would handle
 * little. The thread that serves clients therefore lets others finish first (sched(7), SCHED_BATCH). By then more input
 * has arrived, and one turn handles all of it. If a processor is idle, the thread runs at once.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';

import { type Call, native } from './native.ts';

/** About ten times the scheduling weight of nice 0. */
const NICE = -10;
const LOWEST = 19;

export function raisePriority(): void {
  if (getPriority() > 0) return;
  try {
    if (getPriority() > NICE) {
      setPriority(NICE);
      // On Linux each thread has its own priority: setpriority(2), BUGS. The threads that write to the disk are already
      // running. A thread that starts later inherits the priority of its creator.
      for (const thread of readdirSync('/proc/self/task')) setPriority(Number(thread), NICE);
    }
    if (leadsSession()) writeFileSync(AUTOGROUP, String(NICE));
  } catch {
    // Not root, or not Linux: the share stays as it is.
  }
}

/** Lowers this thread's priority, for long work that no client waits for. Only Linux has a priority per thread. */
export function lowerThreadPriority(): void {
  if (process.platform === 'linux') setPriority(Math.min(LOWEST, getPriority() - NICE));
}

/**
 * Linux divides the processors among sessions first, and then among the processes of each. Only the leader of a session
 * may change its share. Otherwise, in a terminal, everything else that runs there would get a larger share as well, and
 * keep it.
 */
const AUTOGROUP = '/proc/self/autogroup';

function leadsSession(): boolean {
  const stat = readFileSync('/proc/self/stat', 'latin1');
  // After the name, which may contain spaces, come the state, parent, group and session.
  const [, , , session] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return Number(session) === process.pid;
}

/** The policies of sched(7). */
const USUAL = 0;
const BATCH = 3;

let isBatchPolicy = false;

/** Switches this thread to SCHED_BATCH. Other running threads keep their policy. */
export function letOthersFinish(): void {
  isBatchPolicy = setPolicy(BATCH);
}

/**
 * Starts a thread or a process with the normal scheduling policy. Otherwise it would inherit SCHED_BATCH from this
 * thread.
 */
export function startPrompt<Started>(start: () => Started): Started {
  if (!isBatchPolicy) return start();
  setPolicy(USUAL);
  try {
    return start();
  } finally {
    setPolicy(BATCH);
  }
}

/** Returns false if the policy cannot be set. The thread is then scheduled like any other. */
function setPolicy(policy: number): boolean {
  try {
    const set = native()?.load('').func('int sched_setscheduler(int, int, void *)') as Call | undefined;
    return set?.(0, policy, new Int32Array([0])) === 0;
  } catch {
    return false;
  }
}
