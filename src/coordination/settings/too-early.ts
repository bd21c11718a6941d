/** The refusal of a setting that servers of an earlier version could not read. `what`: the subject and its verb. */
export const tooEarly = (what: string): string =>
  `${what} all servers of the cluster to be of this version: upgrade the others first, and finish the upgrade`;
