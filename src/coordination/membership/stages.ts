/**
 * The lifecycle of a slave, as a table of transitions between stages.
 *
 * A drained or forgotten slave is `gone`, and is no longer listed. If it registers again, it restarts at `joining`.
 *
 * Transitions are triggered elsewhere: the failure detector reports silence and death, the planner reports `settled`
 * and `emptied`, and admin commands cause `asked` and `forgotten`.
 */
import type { Stage as ListedStage } from '../../common/view.ts';

export type Stage = ListedStage | 'gone';

/**
 * What can happen to a slave. `settled`: it holds all its planned partitions. `silent`: it has become suspect. `heard`:
 * it responds again. `asked`: it is to be drained. `emptied`: it holds no more partitions. `died`: it was declared
 * dead. `returned`: it has registered again. `forgotten`: an operator has removed it.
 */
export type StageChange =
  | 'settled'
  | 'silent'
  | 'heard'
  | 'asked'
  | 'emptied'
  | 'died'
  | 'returned'
  | 'forgotten';

/**
 * The transitions. Two are missing on purpose. A joining or draining slave never becomes `suspect`, since that would
 * lose track of the join or drain. And a dead slave cannot be drained.
 */
export const life = {
  joining: { settled: 'alive', asked: 'draining', died: 'dead' },
  alive: { silent: 'suspect', asked: 'draining', died: 'dead' },
  suspect: { heard: 'alive', asked: 'draining', died: 'dead' },
  draining: { emptied: 'gone', died: 'dead' },
  dead: { returned: 'joining', forgotten: 'gone' },
  gone: {},
} as const satisfies Readonly<Record<Stage, Readonly<Partial<Record<StageChange, Stage>>>>>;

/** The next stage, or undefined if the table has no such transition. */
export function next(stage: Stage, turn: StageChange): Stage | undefined {
  const roads: Readonly<Partial<Record<StageChange, Stage>>> = life[stage];
  return roads[turn];
}

/** The table as a Mermaid state diagram. */
export function diagram(): string {
  const roads = Object.entries(life).flatMap(([from, turns]) =>
    Object.entries(turns).map(([turn, to]) => `  ${from} --> ${to}: ${turn}`),
  );
  return ['stateDiagram-v2', '  [*] --> joining', ...roads, '  gone --> [*]'].join('\n');
}
