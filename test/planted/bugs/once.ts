/** Writes that are sent again, without one of the rules by which they take effect once. */
import type { Bug } from '../bug.ts';
import { RESENDING } from '../worlds.ts';

const ACCOUNTS = 'src/slave/log/dedup-table.ts';
const REQUESTS = 'src/slave/serving/requests/requests.ts';
const KNOWN = 'src/slave/serving/writes/known-writes.ts';
const LANE = 'src/gateway/lane.ts';

export const once: readonly Bug[] = [
  {
    name: 'known-write-done-again',
    rule: 'E2',
    leavesOut: 'The partition does not ask whether it has done a write before.',
    edits: [
      {
        file: ACCOUNTS,
        find: "    if (dedupEntry !== undefined && number <= done)\n      return { kind: 'done', reply: this.#replyTo(dedupEntry, number) };\n",
        replace: '',
      },
    ],
  },
  {
    name: 'known-write-sought-in-history-only',
    rule: 'E2',
    leavesOut: 'A write that is logged and not committed yet counts as new when it comes again.',
    worlds: RESENDING,
    test: 'test/slave/serving/dispatch/slave-commands.test.ts',
    edits: [
      {
        file: REQUESTS,
        find: '  const verdict = judge(dedupTable, request, now);\n',
        replace:
          '  const verdict = judge(replica.table.dedupTable, { ...request, once: request.once && { ...request.once, after: 0 } }, now);\n',
      },
    ],
  },
  {
    name: 'known-answer-given-at-once',
    rule: 'E2',
    leavesOut: 'The reply to a write that comes again does not wait until the write is committed.',
    test: 'test/slave/request.test.ts',
    edits: [
      {
        file: REQUESTS,
        find: "  if (verdict.kind === 'refused') return out.answer(ticket, TRYAGAIN);\n",
        replace: `  if (verdict.kind === 'refused') return out.answer(ticket, TRYAGAIN);
  if (verdict.kind === 'done') return out.answer(ticket, verdict.reply);
`,
      },
    ],
  },
  {
    name: 'idle-writes-forgotten',
    rule: 'E4',
    leavesOut: 'A write that changed nothing is not remembered: it is done later, behind what came after it.',
    test: 'test/slave/request.test.ts',
    edits: [
      {
        file: ACCOUNTS,
        find: '    return after > done ? REFUSED : NEW;\n',
        replace: '    return NEW;\n',
      },
      {
        file: REQUESTS,
        find: '  if (once !== undefined) dedupTable.note(',
        replace: '  if (once !== undefined && isLogged) dedupTable.note(',
      },
    ],
  },
  {
    name: 'gaps-accepted',
    rule: 'E1',
    leavesOut:
      'A write is done although the one before it on its link was refused: that one is never done then.',
    test: 'test/slave/request.test.ts',
    edits: [
      { file: ACCOUNTS, find: '    return after > done ? REFUSED : NEW;\n', replace: '    return NEW;\n' },
    ],
  },
  {
    name: 'accounts-not-copied',
    rule: 'E6',
    leavesOut: 'A new copy knows the data and not which writes were done: as the owner it does them again.',
    test: 'test/slave/migration/receiver.test.ts',
    edits: [
      {
        file: 'src/slave/tables/tables.ts',
        find: '  table.dedupTable.takeWhole(dedupEntries, at);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'copied-clients-look-old',
    rule: 'E6',
    leavesOut:
      'A new copy does not know when its accounts last changed, and forgets those of clients at once.',
    test: 'test/slave/migration/sender.test.ts',
    edits: [
      {
        file: 'src/slave/migration/sender.ts',
        find: '    stamp: clockOf(replica, host.now),\n',
        replace: '    stamp: 0 as ReturnType<typeof clockOf>,\n',
      },
    ],
  },
  {
    name: 'own-write-done-again',
    rule: 'O1',
    leavesOut: 'The partition does not ask whether it has done a write that its client has numbered.',
    test: 'test/slave/serving/dispatch/slave-commands.test.ts',
    edits: [
      {
        file: KNOWN,
        find: '  const verdict = dedupTable.judge(own.once);\n',
        replace: '  const verdict: DedupDecision = NEW;\n',
      },
    ],
  },
  {
    name: 'own-write-not-logged',
    rule: 'O1',
    leavesOut:
      'A write that its client has numbered, and that did nothing, is not logged: it may be done later.',
    test: 'test/slave/request.test.ts',
    edits: [
      {
        file: REQUESTS,
        find: 'batch.add(pendingEntry, writeSet, request.args) || own !== undefined;',
        replace: 'batch.add(pendingEntry, writeSet, request.args);',
      },
    ],
  },
  {
    name: 'own-write-done-late',
    rule: 'O2',
    leavesOut:
      'A write that its client has numbered is done however late it comes, also if it was done before.',
    test: 'test/slave/request.test.ts',
    edits: [
      {
        file: KNOWN,
        find: '  if (now >= until) return untimely(now, "the write\'s deadline has passed");\n',
        replace: '',
      },
    ],
  },
  {
    name: 'writers-forgotten-early',
    rule: 'O2',
    leavesOut: 'A partition forgets clients while their writes may still come again.',
    test: 'test/slave/log/dedup-table.test.ts',
    edits: [
      {
        file: ACCOUNTS,
        find: '      else if (idleMs > UNTIL_MS_MAX) this.#delete(dedupEntry);\n',
        replace: '      else this.#delete(dedupEntry);\n',
      },
    ],
  },
  {
    name: 'long-answers-are-dropped',
    rule: 'E10',
    leavesOut: 'Long replies are not kept: if one is lost, nobody ever gets the value that it took away.',
    test: 'test/slave/request.test.ts',
    edits: [
      {
        file: ACCOUNTS,
        find: '    const isCached = isTaken && !isOfClient(dedupEntry);\n',
        replace: '    const isCached = isTaken && !isOfClient(dedupEntry) && isHere;\n',
      },
    ],
  },
  {
    name: 'heard-too-soon',
    rule: 'E10',
    leavesOut:
      'The gateway says that it has all answers up to its last write, though some are still on their way.',
    worlds: { kinds: ['crash-behind', 'rush'] },
    edits: [
      {
        file: 'src/gateway/reply-acks.ts',
        find: '  sent === 0 && returned.length === 0 ? nextNumber - 1 : heard;\n',
        replace: '  sent < 0 && returned.length < 0 ? heard : nextNumber - 1;\n',
      },
    ],
  },
  {
    name: 'last-refusal-believed',
    rule: 'E9',
    leavesOut: 'A write that may have been done before is refused for certain, because the last attempt was.',
    worlds: RESENDING,
    edits: [
      {
        file: LANE,
        find: 'if (!isDoubtful(forward)) forward.refusal = raw;',
        replace: 'forward.refusal = raw;',
      },
    ],
  },
  {
    name: 'scripts-known-for-ever',
    rule: 'L10',
    leavesOut:
      'A command that is sent again goes without the text of its script, though its slave may never have had that.',
    edits: [
      {
        file: LANE,
        find: 'textsFor(link, scripts, state.config.largeBytes)',
        replace: 'textsFor(link, number > 0 ? [] : scripts, state.config.largeBytes)',
      },
    ],
  },
];
