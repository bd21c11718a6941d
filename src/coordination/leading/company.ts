/** Where this server stands in the list of all coordination servers. */
export interface Company {
  /**
   * This server's index. Only the server at 0 founds a new cluster. A server that is not listed comes after the last.
   */
  readonly place: number;
  /** The number of servers in the list. */
  readonly servers: number;
  /** The name of our link to the first server. */
  readonly first?: string;
}

export const ALONE: Company = { place: 0, servers: 1 };

export const isAlone = ({ place, servers }: Company): boolean => place === 0 && servers === 1;
