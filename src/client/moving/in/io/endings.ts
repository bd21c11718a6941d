/** How a move in ends other than by a cut-over, and what is said after one. */
import { isUnderWay, moveText } from '../../../../common/move.ts';
import type { Context } from '../../../cli/commands/command.ts';
import { Target } from '../../io/target.ts';
import { moveError } from '../../move-error.ts';
import type { Spool } from '../../spool/io/spool.ts';
import type { MoveRecord } from '../../spool/records.ts';
import { liftingOf } from './source-fence.ts';

type Say = (line: string) => void;

export function wayBackOf({ fences }: MoveRecord): readonly string[] {
  if (fences.length === 0) return ['the source is not fenced: what it takes from now on is not copied'];
  return fences.map((fence) => `the source stays fenced; to let it take writes again: ${liftingOf(fence)}`);
}

export const notInMove = ({ dir }: Spool): Error =>
  moveError(
    `this cluster is not in the move of ${dir}: name its cluster with --connect, or delete ${dir} if that is gone`,
  );

/** Fences must have been lifted as far as possible. */
export async function giveUp(spool: Spool, context: Context, say: Say): Promise<void> {
  const { id, previousId, stage, fences, hadFunctions } = spool.record;
  const target = await Target.open(context);
  const state = await target.state();
  if (state !== undefined && [id, previousId].includes(state.id)) {
    if (!hadFunctions) await target.deleteFunctions(state.id);
    await target.giveUp(state.id);
  } else if (stage !== 'beginning') throw notInMove(spool);
  await spool.deleteSources();
  if (fences.length > 0)
    throw moveError('given up, but the source may still be fenced: run this again when it answers');
  await spool.delete();
  say('given up: what was copied is deleted, and the source is as it was');
}

/** For a move whose spool is lost. */
export async function giveUpWithoutSpool(context: Context, say: Say): Promise<void> {
  const target = await Target.open(context);
  const state = await target.state();
  if (!isUnderWay(state)) throw moveError('no move is under way');
  if (state.stage === 'out') throw moveError(`${moveText(state)}: move-out --give-up ends that`);
  await target.giveUp(state.id);
  say(
    'given up: the keys are deleted, but no functions; if a cut-over had begun, check min-replicas-to-write at the source',
  );
}
