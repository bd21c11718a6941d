/**
 * The names of the replication protocols, and what all programs must know of them. The protocols themselves are in
 * `slave/replication`.
 */
export const REPLICATIONS = ['successor', 'chain', 'two-phase', 'raft'] as const;

export type Replication = (typeof REPLICATIONS)[number];

/** The properties of a replication protocol that code outside its implementation needs. */
export interface Traits {
  /** Whether every replica can answer reads with the same consistency as the partition's owner. */
  readonly isReadAnywhere: boolean;
  /** Whether clients may send any command to any slave, which forwards it to the right slave if needed. */
  readonly isServedAnywhere: boolean;
  /** Whether all replicas of a key vote on each write, so that any replica can veto it. */
  readonly isVotedOn: boolean;
  /** Whether a write is done when a majority of the members has it. Otherwise all must have it. */
  readonly isMajorityEnough: boolean;
  /**
   * Whether a partition's replicas elect the owner, assign epochs, and change membership themselves. Otherwise the
   * coordination server does all that.
   */
  readonly isSelfGoverned: boolean;
  /**
   * Whether live slaves keep their data of a lost partition when an operator accepts the loss (`PIAZZA FORFEIT`).
   * Otherwise the partition restarts empty.
   */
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
