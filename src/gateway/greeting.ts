/** How a gateway introduces itself to a slave. The simulator says the same, and in a browser it can load no sockets. */
import { REAL_NAMES } from '../redis/commands/command-names.ts';

/** Which gateway this is. Slaves know by it which writes they have done already (protocol, E1). */
export interface GatewayName {
  /** The id of its directory, in hex digits. */
  readonly id: string;
  /** Which start of it: never the same number twice for one id, and always higher than before. */
  readonly start: number;
}

const ID_DIGITS = 16;

/**
 * What it says first on a link for commands. The last words: it will say which answers it has (`gateway/heard.ts`), asks for
 * the parts of long ones, and may let its clients' scripts and transactions delete all keys. Those scripts know commands
 * by its names (S6).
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
