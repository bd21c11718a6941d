/** What is advised for data that a slave has set aside (protocol I15). It may be the only copy of some writes. */
export const setAsideAdvice = (folder: string): string =>
  `delete ${folder} only if the cluster is safe and lacks no keys: piazza-archive extract writes its keys to a dump`;
