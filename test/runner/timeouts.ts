/** Mocha's timeouts only end what hangs. So on a busy machine they grow as our share of the processors shrinks. */
import type { Suite } from 'mocha';

import { slowness } from '../support/slowness.ts';

function stretch(suite: Suite, times: number): void {
  const hooks = ['_beforeAll', '_beforeEach', '_afterEach', '_afterAll'].flatMap((kind) => suite[kind]);
  for (const runnable of [...suite.tests, ...hooks]) runnable.timeout(Math.ceil(runnable.timeout() * times));
  for (const inner of suite.suites) stretch(inner, times);
}

export const mochaHooks = {
  beforeAll(this: Mocha.Context): void {
    stretch(this.test.parent, Math.max(slowness(), Number(process.env['TEST_SLOWNESS'] ?? 1)));
  },
};
