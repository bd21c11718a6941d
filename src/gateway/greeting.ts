/**
 * How a gateway introduces itself to a slave. This is outside `io/` because the simulator uses it, and cannot load
 * sockets in a browser.
 */
import { REAL_NAMES } from '../redis/commands/command-names.ts';

/** A gateway's identity, by which slaves recognize the writes that they have already done (protocol, E1). */
export interface GatewayName {
  /** The store id of the gateway's data directory, in hex digits. */
  readonly id: string;
  /** The number of this run of the gateway. For one id it never repeats, and always rises. */
  readonly start: number;
}

const ID_DIGITS = 16;

/**
 * The first command on a command link. `HEARD`: the gateway will acknowledge answers (`gateway/heard.ts`). `PARTS`: it
 * fetches long answers in parts. `FLUSH`: its clients' scripts and transactions may delete all keys. `names` are the
 * command names that those scripts use (S6).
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
  'HEARD',
  'PARTS',
  ...(allowFlush ? ['FLUSH'] : []),
  ...names.words,
];
