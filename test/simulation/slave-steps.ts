/** What the world sees of a slave's machine: each of its steps, and what it wants done. */
import type { SlaveId } from '../../src/common/ids.ts';
import type { FromSlave } from '../../src/common/message/control.ts';
import type { UntimedInput as Untimed } from '../../src/common/runner.ts';
import type { Change } from '../../src/common/store/ordered-store.ts';
import type { View } from '../../src/common/view.ts';
import type { PeerMessage } from '../../src/slave/peers/messages.ts';
import { checkInvariants, step } from '../../src/slave/slave.ts';
import type { Config, Effect, Input, State } from '../../src/slave/state.ts';
import type { SlaveProcess } from './slave.ts';
import { checkUncounted, staleVotesIn } from './ballot-invariants.ts';
import type { Delays } from './delays.ts';
import type { Given } from './lease-invariants.ts';
import { checkProbed, relinkedBy } from './link-invariants.ts';
import type { StorageCounts } from './storage/counts.ts';
import type { WriteInvariants } from './write-invariants.ts';

export type Happening = Untimed<Input>;

export interface Name {
  readonly id: SlaveId;
  readonly zone: string | undefined;
  /** Its address, if that is not its id. */
  readonly host?: string;
  /** One machine after the other is sick in its run. */
  readonly isInSickRun?: boolean;
  /** From before its start: a later step would be doubted. */
  readonly hasRightClock?: boolean;
}

/** Comes behind the effects of each step. */
export interface Stepped {
  readonly kind: 'stepped';
  readonly input: Input;
  readonly effects: readonly Effect[];
}

export function observedStep(
  state: State,
  input: Input,
  writes: WriteInvariants,
): readonly (Effect | Stepped)[] {
  const staleVotes = staleVotesIn(state, input);
  const relinked = relinkedBy(state, input);
  const effects = step(state, writes.observed(state, input));
  writes.checkStep(state, effects);
  checkUncounted(state, staleVotes);
  checkProbed(state, relinked, effects);
  checkInvariants(state);
  return [...effects, { kind: 'stepped', input, effects }];
}

/** What a slave's shell does with what the machine wants. */
export interface SlaveStepsDeps {
  readonly delays: Delays;
  readonly counts: StorageCounts;
  readonly writes: WriteInvariants;
  /** Further settings for each start. */
  readonly configOf: ((slave: SlaveProcess) => Partial<Config>) | undefined;
  send(to: SlaveId, message: PeerMessage): void;
  tell(message: FromSlave): void;
  viewChanged(view: View): void;
  /** A heartbeat is sent at once. */
  beats(): void;
  buried(): void;
  /** It sets its damaged data aside, and starts again with an empty store. */
  rebuilt(why: string): void;
  refused(why: string, isFinal: boolean): void;
  /** It has handed everything over, and its process ends. */
  drained(): void;
  /** No partition waits for it, and its process ends. */
  steppedDown(): void;
  /** A client is given a reply. */
  answered(given: Given): void;
  /** A commit is durable. */
  stored(changes: readonly Change[]): void;
  /** One step of its machine is over. */
  stepped(happening: Happening, effects: readonly Effect[]): void;
  /** Its disk failed, or what lies there is broken: the process has ended. */
  failed(why: string, isBroken: boolean): void;
}
