/** A gateway has refused a command because its keys are in different partitions. The leader makes an event of that. */
export interface CrossSlot {
  /** Its name. */
  readonly command: string;
  /** Its user, address and name, as printable text. */
  readonly client: string;
}

/** An application has many connections, which differ only in their ports. */
export const withoutPorts = (text: string): string => text.replaceAll(/:\d+\b/g, '');
