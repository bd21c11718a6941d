/** Creates the `PubSub` of a dispatcher that has no other servers to talk to. */
import type { Clock } from '../../../common/runner.ts';
import { ScriptCache } from '../scripting/script-cache.ts';
import { Settings } from '../../settings/settings.ts';
import { PubSub } from './pubsub.ts';

export const pubsubAlone = (clock: Pick<Clock, 'after' | 'wall'>): PubSub =>
  new PubSub({
    scriptCache: new ScriptCache(),
    settings: new Settings(),
    after: (ms, then) => clock.after(ms, then),
    wall: () => clock.wall(),
    soon: (then) => void clock.after(0, then),
  });
