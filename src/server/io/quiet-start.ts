/** On a single machine, the lines about how its two parts find each other tell a user nothing, so they get the level `debug`. */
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

/** Once the cluster has been healthy, the same lines mean trouble, and keep their level. */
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
