/** The message, for logs and cluster events, about a slave that has writes that the cluster lacks (protocol N6). */
export const OTHER_HISTORY =
  'it has acknowledged writes that this cluster lacks, as after other machines were put back to a snapshot. ' +
  'Keep its directory, and see "two histories" in docs/emergencies.md';
