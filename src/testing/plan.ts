/**
 * What a test's process tells its supervisor. The supervisor answers with the port when it is ready, and once more for
 * each order.
 */

/** The only loopback address that macOS has. */
export const HOST = '127.0.0.1';

/** The one argument of the supervisor, as JSON. */
export interface Plan {
  readonly machines: 1 | 3;
  readonly args: readonly string[];
  /** The servers' directory, which the supervisor creates. */
  readonly dir: string;
}

export const KILL_MASTER = 'kill-master';
