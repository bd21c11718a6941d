/** How a gateway introduces itself to a slave. The simulator says the same, and in a browser it can load no sockets. */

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
 * the parts of long ones, and may let its clients' scripts and transactions delete all keys.
 */
export const greetingOf = ({ id, start }: GatewayName, allowFlush = false): readonly string[] => [
  'PIAZZA',
  'GATEWAY',
  id.slice(0, ID_DIGITS),
  `${start}`,
  'HEARD',
  'PARTS',
  ...(allowFlush ? ['FLUSH'] : []),
];
