/**
 * Says for one Redis what servers have said in the words of the ring. A machine has one name: its address for clients.
 *
 *     slave 10.0.0.1-6379, coordination server 10.0.0.1:16379   ──►   10.0.0.1:6379
 *
 * This is done where a text is shown, so JSON keeps the ids, and events of any age and version are covered.
 */
import { isOneRedis } from '../diagnosis/machines.ts';
import type { ClusterEvent, Status } from '../../common/message/admin.ts';
import { processReportsOf } from '../../common/message/process-reports.ts';

export type Wording = (text: string) => string;

/** An id or an address, perhaps with what it is. Both have a port, which tells them from other words. */
const NAME = /(slave |coordination server )?([\w.:[\]-]*[-:]\d+(?:-[\da-f]{8})?)(?![\w-])( leads)?/g;

/** It names each machine twice. */
const DOWN_LIST = / \(down: ([^)]*)\)$/;

/** A ring keeps its words. `isAlone`: no other line says who is down. */
export function wordingOf(status: Status | undefined, isAlone = false): Wording {
  if (status === undefined || !isOneRedis(status)) return (text) => text;
  const names = namesIn(status);
  const rename = (
    whole: string,
    kind: string | undefined,
    name: string,
    leads: string | undefined,
  ): string => {
    // An address by itself means that port, which somebody may have to open.
    const isPort = name.includes(':') && kind === undefined && leads === undefined;
    const machine = isPort ? undefined : names.get(name);
    return machine === undefined ? whole : `${machine}${leads ?? ''}`;
  };
  return (text) =>
    text
      .replaceAll(NAME, rename)
      .replace(DOWN_LIST, (_, all: string) =>
        isAlone ? ` (down: ${[...new Set(all.split(', '))].join(', ')})` : '',
      )
      .replaceAll(/\b(?:(all )data of )?1 partition\b/g, '$1the data');
}

const namesIn = (status: Status): ReadonlyMap<string, string> =>
  new Map(
    processReportsOf(status).flatMap(({ machine, server, slave }) => {
      const name = slave?.address ?? machine;
      return [slave?.id, server?.address].flatMap((other) => (other === undefined ? [] : [[other, name]]));
    }),
  );

/** The same events, with texts for people. */
export function wordedEvents(
  events: readonly ClusterEvent[],
  status: Status | undefined,
): readonly ClusterEvent[] {
  if (status === undefined || !isOneRedis(status)) return events;
  const worded = wordingOf(status);
  return events.map((event) => ({ ...event, text: worded(textOf(event)) }));
}

const TEXTS: ReadonlyMap<string, string> = new Map([
  ['founded', 'the first master is chosen'],
  ['fenced', 'writes wait while the master or its replicas change'],
  ['healthy', 'the cluster is healthy: every key has all its replicas'],
  ['healing', 'the cluster is healing: the master is changing, or a replica is missing'],
  ['degraded', 'the cluster is degraded: there are too few machines for all replicas'],
  ['unavailable', 'the cluster is unavailable: no live machine has all the data'],
  ['found-again', 'a live machine has all the data again'],
]);

function textOf({ kind, text, slave = '', shares = {}, previousOwner = 'the master' }: ClusterEvent): string {
  if (kind === 'promoted' || kind === 'handed-over')
    return `${Object.keys(shares).join(', then ')} took over from ${previousOwner}`;
  if (kind === 'copied') return text.replace(' copied ', ' was copied ');
  // Its address is its name already.
  if (kind === 'registered' || kind === 'returned') return text.replace(/\(\S+, pid/, '(pid');
  return kind === 'copying' ? `a sync of ${slave} has begun` : (TEXTS.get(kind) ?? text);
}
