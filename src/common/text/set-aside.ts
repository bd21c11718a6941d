/**
 * The advice to operators about a folder into which a slave has moved its old data (protocol I15). The folder may hold
 * the only copy of some writes.
 */
export const setAsideAdvice = (folder: string): string =>
  `delete ${folder} only if the cluster is safe and lacks no keys: piazza-archive extract writes its keys to a dump`;
