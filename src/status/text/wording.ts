/**
 * Renders messages ("phrases") and events for operators. If the cluster acts as a single Redis, the names of slaves and
 * coordination servers are replaced by their machine's client address.
 *
 *     slave 10.0.0.1-6379, coordination server 10.0.0.1:16379   ──►   10.0.0.1:6379
 *
 * Rendering happens where a text is shown, so logs and JSON keep the ids.
 */
import { isOneRedis } from '../diagnosis/machines.ts';
import type { ClusterEvent, Status } from '../../common/message/admin.ts';
import { processReportsOf } from '../../common/message/process-reports.ts';
import { serverName } from './quorum-text.ts';
import { joined, named, partsOf, type Phrase, phrase, ringText } from '../../common/text/phrase.ts';

export type Wording = (said: Phrase) => string;

/** The renderer for this cluster's phrases. Names are left unchanged unless the cluster acts as a single Redis. */
export function wordingOf(status: Status | undefined): Wording {
  if (status === undefined || !isOneRedis(status)) return ringText;
  const machines = machinesByName(status);
  return (said) =>
    partsOf(said)
      .map(({ text, isName, oneRedis }) => (isName === true ? machines.get(text) : oneRedis) ?? text)
      .join('');
}

const machinesByName = (status: Status): ReadonlyMap<string, string> =>
  new Map(
    processReportsOf(status).flatMap(({ machine, server, slave }) => {
      const names = [
        ...(slave === undefined ? [] : [slave.id, `slave ${slave.id}`]),
        ...(server === undefined ? [] : [serverName(server.address)]),
      ];
      return names.map((name) => [name, slave?.address ?? machine]);
    }),
  );

/**
 * An event's text as a phrase. In an event that has only plain text, just the slave's id is marked as a name.
 */
export const phraseOf = ({ parts, text, slave }: ClusterEvent): Phrase =>
  parts ??
  joined(
    text.split(' ').map((word) => (word === slave ? named(word) : word)),
    ' ',
  );

/** The events, with their texts reworded if the cluster acts as one Redis. */
export function wordedEvents(
  events: readonly ClusterEvent[],
  status: Status | undefined,
): readonly ClusterEvent[] {
  if (status === undefined || !isOneRedis(status)) return events;
  const worded = wordingOf(status);
  return events.map((event) => ({ ...event, text: worded(oneRedisPhraseOf(event)) }));
}

const TEXTS: ReadonlyMap<string, string> = new Map([
  ['founded', 'the first master is chosen'],
  ['fenced', 'writes wait while the master or its replicas change'],
  ['healthy', 'the cluster is healthy: every key has all its replicas'],
  ['healing', 'the cluster is healing: the master or the voters are changing, or a replica is missing'],
  ['degraded', 'the cluster is degraded: there are too few machines for all replicas'],
  ['unavailable', 'the cluster is unavailable: no live machine has all the data'],
  ['found-again', 'a live machine has all the data again'],
]);

function oneRedisPhraseOf(event: ClusterEvent): Phrase {
  const { kind, slave = '', shares = {}, previousOwner = 'the master' } = event;
  if (kind === 'promoted' || kind === 'handed-over')
    return phrase`${joined(Object.keys(shares).map(named), ', then ')} took over from ${named(previousOwner)}`;
  return kind === 'copying'
    ? phrase`a sync of ${named(slave)} has begun`
    : (TEXTS.get(kind) ?? phraseOf(event));
}
