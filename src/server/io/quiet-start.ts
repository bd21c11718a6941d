/**
 * Demotes routine startup messages to the level `debug`. With a single server, users do not care how its slave and its
 * coordination server find each other.
 */
import type { Log } from '../../common/io/log.ts';

const ROUTINE = [
  /serves reads from replicas$/,
  /^looking for a coordination server/,
  /^registered with the coordination server/,
  /, metadata log in /,
  /^\S+ registered \(/,
  /^first owners chosen/,
  /^the cluster is healing/,
  /failing over to the remaining replicas/,
];

/** Wraps a log. The demotion ends when the cluster is first healthy, since the same messages then indicate trouble. */
export function withQuietStart(log: Log): Log {
  let isStarting = true;
  return {
    ...log,
    info: (text, fields) => {
      if (text.startsWith('the cluster is healthy')) isStarting = false;
      log[isStarting && ROUTINE.some((line) => line.test(text)) ? 'debug' : 'info'](text, fields);
    },
  };
}
