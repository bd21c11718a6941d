/**
 * Decides which leader a standby follows. Several servers may claim to lead, because a deposed leader may not know yet.
 * The claim with the highest term wins, and a claim counts only while the link to its server is open.
 */

export interface LeaderClaim {
  /** The name of our link to the leader. */
  readonly server: string;
  readonly term: number;
}

export class KnownLeaders<Claim extends LeaderClaim> {
  readonly #claims = new Map<string, Claim>();

  get leader(): Claim | undefined {
    return [...this.#claims.values()].sort((a, b) => b.term - a.term)[0];
  }

  claimOf(server: string): Claim | undefined {
    return this.#claims.get(server);
  }

  /** Records a server's latest claim, and returns what that server now is to this standby. */
  learn(claim: Claim): 'same-leader' | 'new-leader' | 'deposed' {
    const wasLeader = this.leader?.server === claim.server;
    this.#claims.set(claim.server, claim);
    if (this.leader !== claim) return 'deposed';
    return wasLeader ? 'same-leader' : 'new-leader';
  }

  /** Drops the claim of a server whose link has ended. Returns whether this standby was following that server. */
  forget(server: string): boolean {
    const wasLeader = this.leader?.server === server;
    this.#claims.delete(server);
    return wasLeader;
  }
}
