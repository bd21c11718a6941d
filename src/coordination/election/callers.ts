/**
 * Tracks the callers: the slaves and coordination servers that have connected to this server. They are the actual and
 * potential voters of the metadata log.
 */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { votersOf, type List } from '../../common/metadata-log/votes.ts';
import type { VoterClaim, Registration } from '../../common/message/control.ts';
import type { ServerHello } from '../../common/message/servers.ts';
import type { Instant } from '../../common/time.ts';
import type { LinkId } from '../state.ts';

export interface Caller {
  /** The name in messages for operators. */
  readonly name: string;
  readonly clusterId: string | undefined;
  /** The id and state of the caller's metadata log replica. Undefined for a slave without a disk. */
  readonly voter: VoterClaim | undefined;
  /** The machine on which the caller runs. */
  readonly machine: string;
  readonly zone?: string | undefined;
  /** A slave's registration, whether it is accepted or not. Undefined for a coordination server. */
  readonly registration: Registration | undefined;
  /** The slave that runs in the same process as this coordination server, if there is one. */
  readonly beside?: SlaveId | undefined;
  /** Whether the caller is only a gateway, which counts in no election (J16). */
  readonly isGatewayOnly?: boolean | undefined;
  readonly since: Instant;
  /**
   * Whether the caller is in contact with a leader, and so would vote for nobody else (J9). Always false for slaves.
   */
  isLed: boolean;
}

export type Called = readonly [LinkId, Caller];

/** Whether the caller is a coordination server that can vote and lead. */
export const isServer = ({ registration, isGatewayOnly }: Caller): boolean =>
  registration === undefined && isGatewayOnly !== true;

export function slaveCallerOf(registration: Registration, machine: string, since: Instant): Caller {
  const { slave: name, clusterId, voter, zone } = registration;
  return { name, clusterId, voter, machine, zone, registration, since, isLed: false };
}

export interface ServerCall {
  readonly serverHello: ServerHello;
  readonly machine: string;
  /** The name in messages for operators. */
  readonly name: string;
}

export function serverCallerOf({ serverHello, machine, name }: ServerCall, since: Instant): Caller {
  const { clusterId, voter, isLed, beside, zone, isGatewayOnly } = serverHello;
  return {
    name,
    clusterId,
    voter,
    machine,
    zone,
    registration: undefined,
    beside,
    isGatewayOnly,
    since,
    isLed,
  };
}

export class Callers {
  readonly #known = new Map<LinkId, Caller>();

  set(link: LinkId, caller: Caller): void {
    this.#known.set(link, caller);
  }

  get(link: LinkId): Caller | undefined {
    return this.#known.get(link);
  }

  delete(link: LinkId): void {
    this.#known.delete(link);
  }

  get all(): readonly Called[] {
    return [...this.#known];
  }

  get servers(): readonly Called[] {
    return this.all.filter(([, caller]) => isServer(caller));
  }

  get gateways(): readonly Called[] {
    return this.all.filter(([, { isGatewayOnly }]) => isGatewayOnly === true);
  }

  get registrations(): readonly (readonly [LinkId, Registration])[] {
    return this.all.flatMap(([link, { registration }]) =>
      registration === undefined ? [] : [[link, registration] as const],
    );
  }

  /**
   * The connected slaves that already belong to a cluster, and can be voters. Their cluster's metadata log may exist
   * elsewhere.
   */
  get members(): readonly SlaveId[] {
    return this.registrations
      .filter(([, { clusterId, voter }]) => clusterId !== undefined && voter !== undefined)
      .map(([, { slave }]) => slave);
  }

  isLed(voter: StoreId): boolean {
    return this.all.some(([, one]) => one.voter?.store === voter && one.isLed);
  }

  /**
   * The slave in the process of the former leader, if that leader fell silent with its link still open. A new leader
   * gives that slave no second failure timeout (J11).
   */
  silentSlaveOf(formerLeader: StoreId | undefined): SlaveId | undefined {
    return this.servers.find(([, { voter }]) => voter?.store === formerLeader)?.[1].beside;
  }

  /** The cluster to which most callers belong. */
  get commonest(): string | undefined {
    const counts = new Map<string, number>();
    for (const { clusterId } of this.#known.values())
      if (clusterId !== undefined) counts.set(clusterId, (counts.get(clusterId) ?? 0) + 1);
    return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
  }

  /**
   * The callers that belong to `cluster`. A slave that has lost its data names no cluster, but may have kept its copy
   * of the metadata log, so it can count, too. `lists`: the lists of voters that we know.
   */
  of(cluster: string | undefined, lists: readonly List[]): readonly Called[] {
    const named = votersOf([
      ...lists,
      ...this.all.flatMap(([, { clusterId, voter }]) => (clusterId === cluster && voter?.mark.lists) || []),
    ]);
    const isBlank = ({ clusterId, voter }: Caller): boolean =>
      clusterId === undefined &&
      voter !== undefined &&
      (voter.mark.lists.length === 0 || named.has(voter.store));
    return this.all.filter(([, one]) => one.clusterId === cluster || isBlank(one));
  }
}
