/** What the dispatchers of simulated slaves and gateways are started with. */
import type { CommitGroupLimits } from '../../src/common/commit-group.ts';
import type { DispatcherOptions } from '../../src/redis/frontend/session/role.ts';
import type { SlaveOptions } from '../../src/slave/serving/dispatch/slave-commands.ts';
import { dispatcherOptionsOf } from '../support/fakes/dispatcher-options.ts';
import { clockOf, type Process } from './process.ts';

/** Simulated clients are few, and think between their commands. With every ninth seed they form commit groups all the same. */
const EAGER_EVERY = 9;
const EAGER_GROUPS: CommitGroupLimits = { membersMin: 2, memberScore: 1, roundTripFactor: 50 };

export const dispatcherOptionsIn = (process: Process): DispatcherOptions => ({
  ...dispatcherOptionsOf(clockOf(process)),
  groupLimits: process.world.seed % EAGER_EVERY === 0 ? EAGER_GROUPS : undefined,
});

export const slaveOptionsIn = (process: Process): SlaveOptions => ({
  ...dispatcherOptionsIn(process),
  allowFlush: false,
  isAlone: () => false,
});
