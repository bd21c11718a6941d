/**
 * Each slave's tables `own` and `previous` (`slave/own-and-previous.ts`), as the coordination server knows them.
 *
 * The partitions in a table are grouped into ranges, by the slave that owned them before the latest disturbance. So a
 * dead slave's range keeps its name while it passes from `previous` to `own`, and is copied onward.
 */
import type { Row } from '../../status/picture.ts';
import type { SceneHistory } from '../scene-history.ts';
import { countsOf, type Scene } from '../scene.ts';
import { amount, listed } from '../state-text.ts';

export interface Range {
  /** The slave that owned these partitions before the latest disturbance. */
  readonly origin: string;
  readonly partitions: number;
}

/** A replica that is still being copied to a slave is in neither of its tables. */
const HOLDS = {
  own: ({ members }, slave) => members[0] === slave,
  previous: ({ members }, slave) => members.includes(slave, 1),
  copying: ({ members, learner }, slave) => learner === slave && !members.includes(slave),
} satisfies Record<string, (row: Row, slave: string) => boolean>;

export type TableName = keyof typeof HOLDS;

/** The last healthy scene before the latest disturbance until this time. Undefined if there has been none. */
export function sceneBefore(sceneHistory: SceneHistory, at: number): Scene | undefined {
  const start = sceneHistory
    .states()
    .findLast((one, index, all) => one.at <= at && all[index - 1]?.state === 'healthy');
  return start && sceneHistory.sceneAt(start.at - 1);
}

/** The ranges in one table, in the order of the slaves. */
export function rangesOf(
  { slave, table }: { readonly slave: string; readonly table: TableName },
  scene: Scene,
  before = scene,
): readonly Range[] {
  const origins = scene.rows.flatMap((row, partition) =>
    HOLDS[table](row, slave) ? [before.rows[partition]?.members[0]] : [],
  );
  return before.slaves
    .map(({ id }) => ({ origin: id, partitions: origins.filter((origin) => origin === id).length }))
    .filter(({ partitions }) => partitions > 0);
}

/** The steps of `replicate()` that are under way, as the rest of a sentence that begins with its name. */
export function stepsText(scene: Scene): string {
  const { done, unavailable, readOnly, lost } = countsOf(scene);
  const steps = [
    ['fences', unavailable + readOnly],
    ['copies', scene.rows.filter(({ learner }) => learner !== undefined).length],
    ['has no live replica of', lost],
  ] as const;
  const texts = steps.flatMap(([verb, count]) => (count === 0 ? [] : `${verb} ${partitionsText(count)}`));
  if (texts.length > 0) return listed(texts, 'and');
  const left = scene.rows.length - done;
  return left === 0 ? 'has nothing to do' : `waits with ${partitionsText(left)}`;
}

const partitionsText = (count: number): string => amount(count, 'partition', 'partitions');
