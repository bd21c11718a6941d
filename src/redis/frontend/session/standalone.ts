/**
 * ROLE and INFO of a server that acts as a standalone Redis. Many clients use them to detect the topology.
 *
 * Every server's main port presents itself as the master, since it accepts all commands. A read-only port presents
 * itself as a replica of the server that owns the data.
 */
import type { Address } from '../../../common/address.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { type InfoField, type InfoSection, NO_BACKLOG } from '../info/info.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';

export interface Standalone {
  /** The client address of the server that owns the data; undefined if unknown. */
  readonly master: Address | undefined;
  /** The addresses of the other replicas' read-only ports. */
  readonly replicas: readonly Address[];
  /** Whether a ring only presents itself so. A long script then holds up one slave, and not the whole cluster. */
  readonly isRing?: boolean;
}

export const noCluster = new Failure('ERR This instance has cluster support disabled');

/** Whether one Redis answers the command with `noCluster`. As in Valkey, CLUSTER KEYSLOT works everywhere. */
export const needsCluster = (name: string, [, subcommand = EMPTY]: readonly Buffer[]): boolean =>
  name === 'asking' || (name === 'cluster' && !isKeyword(subcommand, 'keyslot'));

export const readOnlyReplica = new Failure("READONLY You can't write against a read only replica.");

const NOWHERE: Address = { host: '?', port: 0 };

const bulk = (value: string | number): Buffer => Buffer.from(`${value}`);

/**
 * The reply to ROLE. All replication offsets are 0: no write is acknowledged before the replicas have it, so there is
 * no lag to report.
 */
export function roleOf({ master, replicas }: Standalone, isForReads: boolean): Reply {
  if (!isForReads) return [bulk('master'), 0, replicas.map(({ host, port }) => [host, port, 0].map(bulk))];
  const { host, port } = master ?? NOWHERE;
  return [bulk('slave'), bulk(host), port, bulk(master === undefined ? 'connect' : 'connected'), 0];
}

function replicationOf({ master, replicas }: Standalone, isForReads: boolean): readonly InfoField[] {
  const listed = (isForReads ? [] : replicas).map(({ host, port }, at): InfoField => [
    `slave${at}`,
    `ip=${host},port=${port},state=online,offset=0,lag=0`,
  ]);
  const { host, port } = master ?? NOWHERE;
  const ofReplica: readonly InfoField[] = [
    ['master_host', host],
    ['master_port', port],
    ['master_link_status', master === undefined ? 'down' : 'up'],
    ['master_sync_in_progress', 0],
    ['slave_repl_offset', 0],
    ['slave_read_only', 1],
  ];
  return [
    ['role', isForReads ? 'slave' : 'master'],
    ...(isForReads ? ofReplica : []),
    ['connected_slaves', listed.length],
    ...listed,
    ['master_failover_state', 'no-failover'],
    ['master_repl_offset', 0],
    ...NO_BACKLOG,
  ];
}

/** Rewrites the sections of INFO to look like those of a standalone Redis. */
export function standaloneInfo(
  sections: readonly InfoSection[],
  standalone: Standalone,
  isForReads: boolean,
): readonly InfoSection[] {
  const changed = ([name, value]: InfoField): InfoField => {
    if (name === 'redis_mode' || name === 'server_mode') return [name, 'standalone'];
    if (name === 'cluster_enabled') return [name, 0];
    // Clients tell servers apart by `run_id`, so the read-only port needs a different value.
    return name === 'run_id' && isForReads ? [name, `${value}`.split('').reverse().join('')] : [name, value];
  };
  return sections.map(([title, fields]) => [
    title,
    title === 'Replication'
      ? [
          ...new Map([
            ...replicationOf(standalone, isForReads),
            ...fields.filter(([name]) => /^(repl_|master_replid)/.test(name)),
          ]),
        ]
      : fields.map(changed),
  ]);
}
