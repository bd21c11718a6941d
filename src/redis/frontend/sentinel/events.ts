/**
 * The events that a Sentinel publishes when the topology changes, in the words of Redis.
 *
 * Client libraries listen for different events. Jedis, go-redis, ioredis and StackExchange.Redis follow
 * `+switch-master`. Lettuce also follows replica events. node-redis does not receive `+switch-master` at all, so that
 * event is always followed by a replica event.
 */
import { type Address, formatAddress } from '../../../common/address.ts';
import { nodeIdOfGateway } from '../../commands/cluster/node-id.ts';
import type { Instance, Topology } from './topology.ts';

export type Event = readonly [channel: string, text: string];

/** The events for a topology change. `name` is the master name that clients use. */
export function eventsBetween(before: Topology, after: Topology, name: string): readonly Event[] {
  const about = (what: string): string => `${what} @ ${name} ${wordsOf(after.master)}`;
  const ofOthers = isSame(before.master, after.master)
    ? replicaEvents(before.replicas, after.replicas)
    : newReplicaEvents(before, after);
  return [
    ...masterEvents(before, after, name),
    ...[...ofOthers, ...sentinelEvents(before.sentinels, after.sentinels)].map(([channel, what]): Event => [
      channel,
      about(what),
    ]),
  ];
}

function masterEvents(
  { master: old }: Topology,
  { master, epoch }: Topology,
  name: string,
): readonly Event[] {
  const it = `master ${name} ${wordsOf(old)}`;
  if (!isSame(old, master))
    return [
      ['+new-epoch', `${epoch}`],
      ['+failover-end', it],
      ['+switch-master', `${name} ${wordsOf(old)} ${wordsOf(master)}`],
    ];
  if (isDown(old) === isDown(master)) return [];
  return isDown(master)
    ? [
        ['+sdown', it],
        ['+odown', `${it} #quorum 1/1`],
      ]
    : [
        ['-sdown', it],
        ['-odown', it],
      ];
}

/**
 * The replica events after a failover. If no replica is left, the old master is reported as a replica that is down, as
 * in Redis.
 */
function newReplicaEvents(before: Topology, after: Topology): readonly Event[] {
  const events = replicaEvents([], after.replicas);
  return events.length > 0 ? events : [['+sdown', replicaWordsOf(before.master)]];
}

function replicaEvents(before: readonly Instance[], after: readonly Instance[]): readonly Event[] {
  const wereUp = before.filter(isUp);
  const areUp = after.filter(isUp);
  return [
    ...without(wereUp, areUp).map((one): Event => ['+sdown', replicaWordsOf(one)]),
    ...without(areUp, wereUp).map((one): Event => {
      const isBack = before.some((known) => isSame(known, one));
      return [isBack ? '-sdown' : '+slave', replicaWordsOf(one)];
    }),
  ];
}

const sentinelEvents = (before: readonly Address[], after: readonly Address[]): readonly Event[] => [
  ...without(before, after).map((one): Event => ['+sdown', sentinelWordsOf(one)]),
  ...without(after, before).map((one): Event => ['+sentinel', sentinelWordsOf(one)]),
];

const isDown = ({ health }: Instance): boolean => health === 'down';
const isUp = (instance: Instance): boolean => !isDown(instance);

const isSame = (a: Address, b: Address): boolean => a.host === b.host && a.port === b.port;

const without = (all: readonly Address[], some: readonly Address[]): readonly Address[] =>
  all.filter((one) => !some.some((other) => isSame(one, other)));

const wordsOf = ({ host, port }: Address): string => `${host} ${port}`;

const replicaWordsOf = (replica: Address): string => `slave ${formatAddress(replica)} ${wordsOf(replica)}`;

const sentinelWordsOf = (sentinel: Address): string =>
  `sentinel ${nodeIdOfGateway(sentinel.host, sentinel.port)} ${wordsOf(sentinel)}`;
