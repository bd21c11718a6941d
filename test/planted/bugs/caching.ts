/** Clients that cache what they have read. */
import type { Bug } from '../bug.ts';

const ANSWERS = 'src/gateway/commands/reported-replies.ts';
const REPLIES = 'test/gateway/commands/reported-replies.test.ts';

export const caching: readonly Bug[] = [
  {
    name: 'invalidation-before-the-reply',
    rule: 'M10',
    leavesOut:
      'A report does not say that its command has run, so an invalidation overtakes the value that it is about.',
    test: 'test/gateway/commands/notification-order.test.ts',
    edits: [
      {
        file: 'src/slave/serving/notifications/command-notifications.ts',
        find: '[{ key: NO_KEY, events: staysBlocked ? WAITS : RAN, by }, ...marked]',
        replace: 'marked',
      },
    ],
  },
  {
    name: 'overtaken-read-stays-cached',
    rule: 'M10',
    leavesOut: "The next owner's report of a change comes before the report of the read, and nobody is told.",
    test: 'test/redis/frontend/tracking/tracking.test.ts',
    edits: [
      {
        file: 'src/redis/frontend/tracking/tracking.ts',
        find: 'this.#sources.mayBeOvertaken(key, source, number)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'reply-before-its-report',
    rule: 'M11',
    leavesOut:
      'A writer is answered before the other clients of its gateway are told to forget the old value.',
    test: REPLIES,
    edits: [
      {
        file: ANSWERS,
        find: 'if (open.due <= 0 || this.#host.catchUp(() => open.release?.())) open.release();',
        replace: 'open.due = 0;\n      open.release();',
      },
    ],
  },
  {
    name: 'unreported-read-stays-cached',
    rule: 'M11',
    leavesOut: 'A client caches a value whose report was lost, and never hears of its change.',
    test: REPLIES,
    edits: [{ file: ANSWERS, find: 'this.#host.unreported(mark);', replace: 'void mark;' }],
  },
];
