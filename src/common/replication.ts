/**
 * The names of the replication protocols, and what all programs must know of them. The protocols themselves are in
 * `slave/replication`.
 */
export const REPLICATIONS = ['successor', 'chain', 'two-phase', 'raft'] as const;

export type Replication = (typeof REPLICATIONS)[number];

/** The properties of a replication protocol that code outside its implementation needs. */
export interface Traits {
  /** Whether every member of a partition can answer reads that are as strong as the owner's. */
  readonly isReadAnywhere: boolean;
  /** Whether clients may send any command to any slave, which passes on what concerns others. */
  readonly isServedAnywhere: boolean;
  /** Whether all slaves that hold a key vote on its writes, so that one of them can veto these. */
  readonly isVotedOn: boolean;
  /** Whether a write is done when a majority of the members has it. Otherwise all must have it. */
  readonly isMajorityEnough: boolean;
  /**
   * Whether the members of a partition elect its owner, count its epochs, and change their list themselves. Otherwise
   * the coordination server does all that.
   */
  readonly isSelfGoverned: boolean;
  /** Whether live slaves keep what they hold of a forfeited partition. Otherwise it starts again empty. */
  readonly isKeptWhenForfeited: boolean;
}

export const traits: Readonly<Record<Replication, Traits>> = {
  successor: {
    isReadAnywhere: false,
    isServedAnywhere: false,
    isVotedOn: false,
    isMajorityEnough: false,
    isSelfGoverned: false,
    isKeptWhenForfeited: false,
  },
  chain: {
    isReadAnywhere: true,
    isServedAnywhere: false,
    isVotedOn: false,
    isMajorityEnough: false,
    isSelfGoverned: false,
    isKeptWhenForfeited: false,
  },
  'two-phase': {
    isReadAnywhere: true,
    isServedAnywhere: true,
    isVotedOn: true,
    isMajorityEnough: false,
    isSelfGoverned: false,
    isKeptWhenForfeited: false,
  },
  raft: {
    isReadAnywhere: false,
    isServedAnywhere: true,
    isVotedOn: false,
    isMajorityEnough: true,
    isSelfGoverned: true,
    isKeptWhenForfeited: true,
  },
};

/** How many followers are sure to have an acknowledged write, given the partition's number of members. */
export const replicasWith = (replication: Replication, members: number): number =>
  // A majority, less the owner.
  traits[replication].isMajorityEnough ? Math.floor(members / 2) : members - 1;
