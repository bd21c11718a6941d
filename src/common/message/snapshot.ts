/** The error by which a slave tells a backup to take all snapshots together (Y9). An older client prints it. */
export const NEEDS_BARRIER =
  "this ring now has transactions over several partitions: begin again, with the piazza-client of the servers' version";
