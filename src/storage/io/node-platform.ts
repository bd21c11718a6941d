/** The storage engine's `Platform` on Node: the real event loop, files and randomness. */
import { randomBytes } from 'node:crypto';

import { socketReads } from '../../common/io/sockets/socket.ts';
import type { EventLoop, Platform } from '../platform.ts';
import { filesIn } from './node-files.ts';

export const nodeLoop: EventLoop = {
  now: () => performance.now(),
  soon: (then) => process.nextTick(then),
  nextTurn(then, urgency) {
    const immediate = setImmediate(then);
    if (urgency === 'background') immediate.unref();
  },
  after(ms, then, urgency) {
    const timer = setTimeout(then, ms);
    if (urgency === 'background') timer.unref();
    return () => clearTimeout(timer);
  },
  socketReads: () => socketReads.count,
};

export const platformIn = (dir: string): Platform => ({ loop: nodeLoop, files: filesIn(dir), randomBytes });
