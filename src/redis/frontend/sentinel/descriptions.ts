/**
 * The descriptions of a master, a replica and a Sentinel in `SENTINEL` replies, with the fields and order of Redis 7.0.
 * This Sentinel sends no pings, so all times are 0, and settings show Redis' defaults.
 */
import { type Address, formatAddress } from '../../../common/address.ts';
import { Pairs, type Reply } from '../../../common/reply.ts';
import { nodeIdOfGateway } from '../../commands/cluster/node-id.ts';
import type { Instance, Topology } from './topology.ts';

/** A Sentinel sends numbers as strings, too, in both RESP2 and RESP3. */
export const bulk = (value: string | number): Buffer => Buffer.from(`${value}`, 'latin1');

type Fields = Readonly<Record<string, string | number>>;

function described(name: string, { host, port }: Address, flags: string, more: Fields): Reply {
  const fields: Fields = {
    name,
    ip: host,
    port,
    runid: nodeIdOfGateway(host, port),
    flags,
    'link-pending-commands': 0,
    'link-refcount': 1,
    'last-ping-sent': 0,
    'last-ok-ping-reply': 0,
    'last-ping-reply': 0,
    ...(flags.includes('s_down') && { 's-down-time': 0 }),
    ...(flags.includes('o_down') && { 'o-down-time': 0 }),
    'down-after-milliseconds': 30_000,
    ...more,
  };
  return new Pairs(Object.entries(fields).map(([field, value]) => [field, bulk(value)]));
}

const reported = (role: string): Fields => ({
  'info-refresh': 0,
  'role-reported': role,
  'role-reported-time': 0,
});

export const describeMaster = (name: string, { master, replicas, sentinels, epoch }: Topology): Reply =>
  described(name, master, master.health === 'down' ? 's_down,o_down,master,disconnected' : 'master', {
    ...reported('master'),
    'config-epoch': epoch,
    'num-slaves': replicas.length,
    'num-other-sentinels': sentinels.length,
    quorum: 1,
    'failover-timeout': 180_000,
    'parallel-syncs': 1,
  });

export function describeReplica(replica: Instance, master: Address): Reply {
  const isDown = replica.health === 'down';
  return described(formatAddress(replica), replica, isDown ? 's_down,slave,disconnected' : 'slave', {
    ...reported('slave'),
    'master-link-down-time': 0,
    'master-link-status': isDown ? 'err' : 'ok',
    'master-host': master.host,
    'master-port': master.port,
    'slave-priority': 100,
    'slave-repl-offset': 0,
    'replica-announced': 1,
  });
}

export const describeSentinel = (sentinel: Address): Reply =>
  described(nodeIdOfGateway(sentinel.host, sentinel.port), sentinel, 'sentinel', {
    'last-hello-message': 0,
    'voted-leader': '?',
    'voted-leader-epoch': 0,
  });
