/** The error for a setting that needs a finished upgrade. `what` starts the sentence, as in "functions need". */
export const tooEarly = (what: string): string =>
  `${what} all servers of the cluster to be of this version: upgrade the others first, and finish the upgrade`;
