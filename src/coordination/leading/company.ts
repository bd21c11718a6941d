/** Where this server stands in the list of all coordination servers. */
export interface Company {
  /** 0: the first one, which alone begins a new cluster. One that is not in the list comes behind the last. */
  readonly place: number;
  /** How many the list names. */
  readonly servers: number;
  /** The name of our link to the first one. */
  readonly first?: string;
}

export const ALONE: Company = { place: 0, servers: 1 };

export const isAlone = ({ place, servers }: Company): boolean => place === 0 && servers === 1;
