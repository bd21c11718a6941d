/** A ring's gateway beside a real Redis, with untagged keys in different partitions (`test/comparison`). */
import { describeScenes } from '../../../comparison/scene-tests.ts';
import { Scene, TYPES } from '../../../comparison/scene.ts';

describeScenes(
  'keys of different partitions beside a real Redis',
  TYPES.map((type, index) => new Scene(1 + index, { type, sizeMax: 40, isAtRing: true })),
);
