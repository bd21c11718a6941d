/**
 * A gateway's report that it has refused a command whose keys are in different partitions. The leader records the
 * report as a cluster event.
 */
export interface CrossSlot {
  /** The command's name. */
  readonly command: string;
  /** The client's user, address and name, as printable text. */
  readonly client: string;
}

/** Strips the ports, so that the many connections of one application count as one client. */
export const withoutPorts = (text: string): string => text.replaceAll(/:\d+\b/g, '');
