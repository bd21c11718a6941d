/** What a simulated coordination server needs of the cluster around it. */
import type { Partition, SlaveId, StoreId } from '../../src/common/ids.ts';
import type { Question } from '../../src/common/metadata-log/voter.ts';
import type { ToSlave } from '../../src/common/message/control.ts';
import type { UntimedInput as Untimed } from '../../src/common/runner.ts';
import type { View } from '../../src/common/view.ts';
import type * as coordinator from '../../src/coordination/coordinator.ts';
import type { LeaderClaim } from '../../src/coordination/election/known-leaders.ts';
import type { AdminRefusal } from '../../src/coordination/membership/order.ts';
import type { Placement } from '../../src/coordination/placement/placement.ts';
import type { Delays } from './delays.ts';
import type { MetadataLogInvariants } from './metadata-log-invariants.ts';

export type Happening = Untimed<coordinator.Input>;

/** What a leader tells the servers that stand by. */
export interface Word extends LeaderClaim {
  readonly store: StoreId;
  readonly view: View;
  readonly unavailable: ReadonlySet<Partition>;
}

export interface CoordinationDeps {
  readonly delays: Delays;
  readonly invariants: MetadataLogInvariants;
  /** The voter in the directory of a slave, or of another server. */
  ask(link: number, question: Question): void;
  /** All other servers are told whether this one hears a leader, or leads. */
  hears(isLed: boolean): void;
  /** It leads from here on, as the coordinator says next. */
  leads(): void;
  stepsAside(): void;
  /** All other servers are told that a slave is busy. */
  busy(): void;
  send(link: number, message: ToSlave): void;
  closeLink(link: number): void;
  /** What a heartbeat is answered. */
  heard(slave: string): void;
  /** Its sender is unknown, and must register afresh. */
  registerAfresh(slave: string): void;
  probe(slave: SlaveId, nonce: string): void;
  /** Both ports of a slave that is to register, at this address. */
  dial(link: number, host: string): void;
  event(text: string): void;
  orderAnswered(request: number, refusal: AdminRefusal): void;
  /** What its coordinator is about to take in; undefined: that has just started. */
  takes(happening: Happening | undefined): void;
  /** What is in force from here on, as everybody is told. */
  announced(view: View, unavailable: ReadonlySet<Partition>, placement: Placement): void;
}
