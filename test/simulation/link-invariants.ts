/** A replica that sends its log to a member asks for that member's position as soon as they have a new link (W3). */
import type { Partition } from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import { isCaughtUp, isOpen } from '../../src/slave/replication/replica.ts';
import { type Effect, type Input, replicasOf, type State } from '../../src/slave/state.ts';

/** The partitions whose logs will go over the link that this input opens. Call this before the step. */
export function relinkedBy(state: State, input: Input): readonly Partition[] {
  if (input.kind !== 'peer-opened') return [];
  const { host } = state;
  return replicasOf(state)
    .filter((replica) => isOpen(replica) || isCaughtUp(replica))
    .filter((replica) => {
      const progress = replica.peers.get(input.slave);
      const sinks = [...host.protocol.sinksOf(replica, host)];
      return progress?.member.store === input.store && sinks.includes(progress);
    })
    .map(({ partition }) => partition);
}

export function checkProbed({ host }: State, due: readonly Partition[], effects: readonly Effect[]): void {
  if (due.length === 0) return;
  const probes = effects
    .flatMap((effect) => (effect.kind === 'send' ? effect.messages : []))
    .flatMap((message) => (message.kind === 'probe' ? message.items : []));
  for (const partition of due)
    invariant(
      probes.some((probe) => probe.partition === partition),
      () => `W3: ${host.self.slave} asks for no position of partition ${partition} on a new link`,
    );
}
