/** Beside a real Redis, with members and keys that are long, alike or empty (`test/comparison`). Larger ones are in `shapes-at-machines.test.ts`. */
import { describeScenes } from '../../../comparison/scene-tests.ts';
import { Scene, TYPES } from '../../../comparison/scene.ts';

describeScenes(
  'collections of any shape beside a real Redis',
  [...TYPES, ...TYPES].map((type, index) => new Scene(1 + index, { type, sizeMax: 600 })),
);
