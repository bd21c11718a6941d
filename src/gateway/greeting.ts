/**
 * How a gateway introduces itself to a slave. This is outside `io/` because the simulator uses it, and cannot load
 * sockets in a browser.
 */
import { REAL_NAMES } from '../redis/commands/command-names.ts';
import { FOR_PROTOCOL } from '../common/wire/greeting.ts';

/** A gateway's identity, by which slaves recognize the writes that they have already done (protocol, E1). */
export interface GatewayName {
  /** The store id of the gateway's data directory, in hex digits. */
  readonly id: string;
  /** A counter of the gateway's starts. It is strictly increasing for a given `id`. */
  readonly start: number;
}

const ID_DIGITS = 16;

/**
 * The first command on a command link. `FLUSH` tells the slave that the gateway lets scripts and transactions delete
 * all keys. `names` lists the renamed commands, which also apply inside scripts (S6).
 */
export const greetingOf = (
  { id, start }: GatewayName,
  allowFlush = false,
  names = REAL_NAMES,
): readonly string[] => [
  'PIAZZA',
  'GATEWAY',
  id.slice(0, ID_DIGITS),
  `${start}`,
  FOR_PROTOCOL,
  ...(allowFlush ? ['FLUSH'] : []),
  ...names.words,
];

/** The first command on a link for reads from replicas. */
export const readerGreetingOf = (names = REAL_NAMES): readonly string[] => [
  'PIAZZA',
  'READER',
  FOR_PROTOCOL,
  ...names.words,
];
