/** This server's position in the configured list of coordination servers. */
export interface ServerPosition {
  /**
   * This server's index. Only the server at 0 founds a new cluster. A server that is not listed comes after the last.
   */
  readonly place: number;
  /** The number of servers in the list. */
  readonly servers: number;
  /** The address of the first server in the list. */
  readonly first?: string;
}

export const ALONE: ServerPosition = { place: 0, servers: 1 };

export const isAlone = ({ place, servers }: ServerPosition): boolean => place === 0 && servers === 1;
