/**
 * The CPU priority and scheduling policy of a server.
 *
 * A server that has to wait for a CPU answers late, and is declared dead if that goes on. So a server that runs as root
 * raises its CPU share tenfold; the service files in deploy/systemd have the same effect. The share stays unchanged for
 * other users, and for a server that was started with `nice`.
 *
 * Servers that share a CPU would preempt each other whenever input arrives, so each event-loop turn would handle little
 * work. The thread that serves clients therefore uses SCHED_BATCH (sched(7)), and does not preempt other threads. While
 * it waits, more input arrives, which one turn then handles together. If a CPU is idle, the thread runs at once.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';

import { type Call, native } from './native.ts';

/** About ten times the scheduling weight of nice 0. */
export const NICE = -10;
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
 * The file that holds the session's nice value. Linux divides CPU time among sessions first, and then among each
 * session's processes. We write this file only if the server is the session leader. Otherwise a server that is started
 * in a terminal would permanently raise the share of everything else in that terminal.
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
