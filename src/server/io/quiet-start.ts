/**
 * Demotes routine startup messages to the level `debug`. With a single server, users do not care how its slave and its
 * coordination server find each other.
 */
import type { Log, Topic } from '../../common/io/log.ts';

const ROUTINE: readonly Topic[] = ['connecting', 'registered', 'returned', 'founded', 'healing', 'fenced'];

/** Wraps a log. The demotion ends when the cluster is first healthy, since the same messages then indicate trouble. */
export function withQuietStart(log: Log): Log {
  let isStarting = true;
  return {
    ...log,
    info: (text, fields, topic) => {
      if (topic === 'healthy') isStarting = false;
      log[isStarting && topic !== undefined && ROUTINE.includes(topic) ? 'debug' : 'info'](text, fields);
    },
  };
}
