/**
 * Binds ports, if needed with the same number for TCP and UDP, and explains in plain words when a port is not
 * available.
 *
 * When the system picks a free TCP port, the same number may already be in use for UDP. So the pick is repeated until
 * the number is free for both.
 */
import { formatAddress } from '../address.ts';
import { codeOf } from '../util/thrown.ts';

/**
 * The maximum number of picks. There are thousands of free ports, so this many failures in a row are no coincidence.
 */
const PICKS_MAX = 20;

export interface Bound {
  readonly port: number;
  close(): Promise<void>;
}

/** A port is not available. The message is for users: it names the port, the reason, and what to do. */
export class PortError extends Error {
  override readonly name = 'PortError';
}

export interface PortOptions {
  readonly host: string;
  /** 0: the system chooses a port. */
  readonly port: number;
  /** The option for this port, such as `--port`. */
  readonly option: string;
}

/** Calls `bind`. If the port is not available, the error becomes a `PortError`. */
export async function bindPort<T>(options: PortOptions, bind: (port: number) => Promise<T>): Promise<T> {
  try {
    return await bind(options.port);
  } catch (error) {
    throw readable(error, options);
  }
}

export interface PairOptions<T extends Bound, U extends Bound> extends PortOptions {
  readonly tcp: (port: number) => Promise<T>;
  readonly udp: (port: number) => Promise<U>;
}

/** Binds the same number for TCP and UDP. If it cannot have both, nothing stays bound. */
export async function bindPair<T extends Bound, U extends Bound>(
  options: PairOptions<T, U>,
): Promise<{ readonly tcp: T; readonly udp: U }> {
  for (let picks = 1; ; picks += 1) {
    const tcp = await bindPort(options, options.tcp);
    try {
      return { tcp, udp: await options.udp(tcp.port) };
    } catch (error) {
      await tcp.close();
      const mayPickAgain = options.port === 0 && codeOf(error) === 'EADDRINUSE' && picks < PICKS_MAX;
      if (!mayPickAgain) throw readable(error, { ...options, port: tcp.port });
    }
  }
}

function readable(error: unknown, { host, port, option }: PortOptions): unknown {
  switch (codeOf(error) ?? '') {
    case 'EADDRINUSE':
      return new PortError(
        `port ${port} is already in use on ${host}: stop the program that uses it or choose another with ${option}`,
        { cause: error },
      );
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return new PortError(`${host} is not an address of this machine: choose another with --host`, {
        cause: error,
      });
    case 'EACCES':
    case 'EPERM':
      return new PortError(
        `this user may not listen on ${formatAddress({ host, port })}: choose a port above 1023 with ${option}`,
        { cause: error },
      );
    default:
      return error;
  }
}
