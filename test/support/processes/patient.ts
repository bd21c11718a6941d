/**
 * Timeouts that outlast the stalls of a machine on which clients, servers and tests share the processors: a slave whose
 * leases have run out refuses, and not every client asks again. Requests wait longer than a failover then takes.
 *
 * Under Mocha, every `Program` that leads a cluster gets them. Benchmarks and other tools keep the defaults.
 */
export const PATIENT = ['--failure-timeout', '3000', '--lease', '2500', '--request-timeout', '10000'];

const TIMING = /^--(failure-timeout|window|lease|promise|heartbeat)\b/;

let keepsDefaults = false;

/** For a file that tests failover, or the timings themselves. Call it at the top of the file, which has its own process. */
export function keepDefaultTimings(): void {
  keepsDefaults = true;
}

/** Adds nothing to arguments that choose how failures are detected, and leaves them their `--request-timeout`. */
export function withPatience(program: string, args: readonly string[]): readonly string[] {
  // Mocha loads this file with its reporter, before it defines its globals.
  const isPatient = 'describe' in globalThis && !keepsDefaults;
  const takesTimings = program === 'coordination-server' || program === 'piazza-server';
  if (!isPatient || !takesTimings || args.some((arg) => TIMING.test(arg))) return args;
  return [...args, ...(args.includes('--request-timeout') ? PATIENT.slice(0, -2) : PATIENT)];
}
