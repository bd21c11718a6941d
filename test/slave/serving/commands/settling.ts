/** Lets a slave work until it is idle. */
import type { SlaveCommands } from '../../../../src/slave/serving/dispatch/slave-commands.ts';
import type { SlaveBench } from '../../../support/fakes/slave-bench.ts';

/** Until there is nothing more to do: turns end, the disk writes, replies and news arrive. */
export function settleAt(slave: SlaveCommands, bench: SlaveBench, turns: (() => void)[]): void {
  for (let isBusy = true; isBusy;) {
    const ending = turns.splice(0);
    for (const then of ending) then();
    bench.persist();
    const effects = bench.effects.splice(0);
    for (const effect of effects) {
      if (effect.kind === 'answer') slave.data.answer(effect.replies);
      else if (effect.kind === 'notifications') slave.notifications(effect.changes);
    }
    isBusy = ending.length + effects.length > 0;
  }
}
