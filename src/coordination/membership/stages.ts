/**
 * The stages of a slave's life, as a table. The code uses it, and a test walks through it.
 *
 * A slave that is `gone`, because it was drained or forgotten, is in no view. If it registers again, it begins a new
 * life at `joining`.
 *
 * When a transition happens is decided elsewhere: the heartbeat tally notices silence and death, the planner `settled`
 * and `emptied`, and an operator orders `asked` and `forgotten`.
 */
import type { Stage as ListedStage } from '../../common/view.ts';

export type Stage = ListedStage | 'gone';

/**
 * What can happen to a slave. `settled`: it holds all that the placement gives it. `silent`, `heard`: suspicion begins,
 * and ends. `asked`: it is to be drained. `emptied`: it holds nothing any more. `died`: it was declared dead.
 * `returned`: it registered again. `forgotten`: an operator gave it up.
 */
export type StageChange =
  'settled' | 'silent' | 'heard' | 'asked' | 'emptied' | 'died' | 'returned' | 'forgotten';

/**
 * Two transitions are missing on purpose. A joining or draining slave that falls silent keeps its stage; as a suspect
 * it would forget what it was doing. And a dead slave cannot be drained.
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
