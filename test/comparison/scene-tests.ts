/** Scenes as tests, one each, on servers that they share until one fails. */
import { expect } from 'chai';

import { describeWith, valkey9 } from '../support/processes/real-redis.ts';
import { Comparison } from './comparison.ts';
import type { Scene } from './scene.ts';

export function describeScenes(title: string, scenes: readonly Scene[]): void {
  describeWith(valkey9(), title, () => {
    let comparison: Comparison | undefined;

    const end = async (): Promise<void> => {
      await comparison?.end();
      comparison = undefined;
    };

    after(end);

    for (const scene of scenes)
      it(`are answered alike: ${scene.title}`, async () => {
        comparison ??= await Comparison.start({ isAtRing: scene.isAtRing });
        const { difference, compared } = await comparison.compare(scene);
        if (difference !== undefined) {
          await end();
          expect.fail(difference);
        }
        expect(compared).to.be.above(10);
      });
  });
}
