/** A gateway has refused a command because its keys are in different partitions. The leader makes an event of that. */
export interface CrossSlot {
  /** The command's name. */
  readonly command: string;
  /** The client's user, address and name, as printable text. */
  readonly client: string;
}

/** Strips the ports, so that the many connections of one application count as one client. */
export const withoutPorts = (text: string): string => text.replaceAll(/:\d+\b/g, '');
