/** Beside a real Redis, with collections at and above the sizes at which replies come in parts (`test/comparison`). */
import { describeScenes } from '../../../comparison/scene-tests.ts';
import { Scene } from '../../../comparison/scene.ts';
import { inTurn, withSeeds } from '../../../support/seeds.ts';

/** Each half has both sizes. A scene keeps its dice, so each run needs its own. */
const scenes = (): readonly Scene[] => [
  ...(['zset', 'hash', 'set', 'string'] as const).map(
    (type, index) => new Scene(100 + index, { type, size: 4_097 }),
  ),
  ...(['list', 'zset'] as const).map((type, index) => new Scene(200 + index, { type, size: 131_073 })),
];

withSeeds('shapes at machines', (seed) =>
  describeScenes('large collections beside a real Redis', inTurn(seed, scenes(), 2)),
);
