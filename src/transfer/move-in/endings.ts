/** Abandons a `move-in`, and builds the messages printed after a cut-over. */
import { formatAddress } from '../../common/address.ts';
import { isUnderWay, moveText } from '../../common/move.ts';
import type { Context } from '../context.ts';
import { MoveApi } from '../cluster/move-api.ts';
import { moveError } from '../move-error.ts';
import { deleteSources, type Spool } from '../spool/spool.ts';
import type { MoveRecord } from '../spool/records.ts';
import { liftingOf } from './fence-settings.ts';

type Say = (line: string) => void;

export function wayBackOf({ fences, unfenced = [] }: MoveRecord): readonly string[] {
  const open = (name: string): string =>
    `${name} is not fenced: writes that it accepts from now on are not copied`;
  if (fences.length === 0) return [open('the source')];
  const lines = fences.map((fence) => {
    const who = fence.isReplica === true ? 'its replica' : 'the source';
    return unfenced.includes(formatAddress(fence))
      ? `to put the setting of ${formatAddress(fence)} back: ${liftingOf(fence)}`
      : `${who} stays fenced until it restarts; to let it take writes again: ${liftingOf(fence)}`;
  });
  return [...unfenced.map(open), ...lines];
}

export const notInMove = ({ dir }: Spool): Error =>
  moveError(
    `this cluster is not in the move of ${dir}: name its cluster with --connect, or delete ${dir} if that is gone`,
  );

/**
 * Abandons the move, and deletes what it copied. The caller must first try to make the source writable again
 * (`liftFences`).
 */
export async function giveUp(spool: Spool, context: Context, say: Say): Promise<void> {
  const { id, previousId, stage, fences, hadFunctions } = spool.record;
  const api = await MoveApi.open(context);
  const state = await api.state();
  if (state !== undefined && [id, previousId].includes(state.id)) {
    if (!hadFunctions) await api.deleteFunctions(state.id);
    await api.giveUp(state.id);
  } else if (stage !== 'beginning') throw notInMove(spool);
  await deleteSources(spool);
  if (fences.length > 0)
    throw moveError('given up, but the source may still be fenced: run this again when it answers');
  await spool.deleteRecord();
  say('given up: what was copied is deleted, and the source is as it was');
}

/** Abandons a move whose local directory (the spool) is lost. */
export async function giveUpWithoutSpool(context: Context, say: Say): Promise<void> {
  const api = await MoveApi.open(context);
  const state = await api.state();
  if (!isUnderWay(state)) throw moveError('no move is under way');
  if (state.stage === 'out') throw moveError(`${moveText(state)}: move-out --give-up ends that`);
  await api.giveUp(state.id);
  say(
    'given up: the keys are deleted, but the functions are kept; if a cut-over had begun, check min-replicas-to-write at the source',
  );
}
