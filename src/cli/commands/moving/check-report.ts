/** Prints the findings of `move-in --check` and `move-out --check`. */
import { type CheckFinding, findingText, hasObstacle } from '../../../transfer/check/finding.ts';
import { unverified } from '../../../transfer/omission.ts';
import type { Outcome } from '../../outcome.ts';
import { exit } from '../../world.ts';
import { type Context, printJson } from '../command.ts';

export async function reportCheck(context: Context, findings: readonly CheckFinding[]): Promise<Outcome> {
  const verdict = hasObstacle(findings) ? 'the move cannot begin' : 'the move can begin';
  if (context.json) await printJson(context, { findings });
  else await context.world.out([...findings.map(findingText), verdict, ''].join('\n'));
  if (hasObstacle(findings)) return exit.refused;
  return findings.some(({ isUnverified }) => isUnverified)
    ? [unverified('not everything could be checked')]
    : [];
}
