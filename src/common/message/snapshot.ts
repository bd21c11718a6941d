/** The error by which a slave tells a backup to take all snapshots together (Y9). */
export const NEEDS_BARRIER =
  "this ring now has transactions over several partitions: begin again, with the piazza-client of the servers' version";

/** The error of a slave that has no room for another snapshot. */
export const TOO_MANY_BACKUPS =
  'too many backups are running: wait until one finishes. An interrupted backup expires after a minute';
