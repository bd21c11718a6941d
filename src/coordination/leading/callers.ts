/** The connected slaves and coordination servers that are voters of the metadata log (journal), or could be. */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { votersOf, type List } from '../../common/journal/votes.ts';
import type { VoterClaim, Program, Registration } from '../../common/message/control.ts';
import type { Instant } from '../../common/time.ts';
import type { LinkId } from '../state.ts';

export interface Caller {
  /** For people. */
  readonly name: string;
  readonly clusterId: string | undefined;
  /** Undefined: a slave without a disk, or of an earlier version. */
  readonly voter: VoterClaim | undefined;
  /** Where it runs. */
  readonly machine: string;
  readonly zone?: string | undefined;
  /** Of a slave, whether the cluster takes it or not. Undefined: this is another coordination server. */
  readonly registration: Registration | undefined;
  /** Of a coordination server: the slave that runs in the same process, if there is one. */
  readonly beside?: SlaveId | undefined;
  /** What it runs. Undefined: a slave of an earlier version. */
  readonly program: Program | undefined;
  readonly since: Instant;
  /** It hears a leader, so it would support nobody else (J9). A slave that calls here hears none. */
  isLed: boolean;
}

export type Called = readonly [LinkId, Caller];

export const isServer = ({ registration }: Caller): boolean => registration === undefined;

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

  get registrations(): readonly (readonly [LinkId, Registration])[] {
    return this.all.flatMap(([link, { registration }]) =>
      registration === undefined ? [] : [[link, registration] as const],
    );
  }

  /** Slaves that belong to a cluster whose journal others may keep. */
  get members(): readonly SlaveId[] {
    return this.registrations
      .filter(([, { clusterId, keeper: voter }]) => clusterId !== undefined && voter !== undefined)
      .map(([, { slave }]) => slave);
  }

  isLed(voter: StoreId): boolean {
    return this.all.some(([, one]) => one.voter?.store === voter && one.isLed);
  }

  /** The cluster to which most belong. */
  get commonest(): string | undefined {
    const counts = new Map<string, number>();
    for (const { clusterId } of this.#known.values())
      if (clusterId !== undefined) counts.set(clusterId, (counts.get(clusterId) ?? 0) + 1);
    return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
  }

  /**
   * Those of this cluster. Whoever has lost his data says no more to which one he belongs, but may have kept his copy of the
   * journal. `lists`: of voters that we know.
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
