/** A chain without one of its rules. */
import type { Bug } from '../bug.ts';
import { CRASHES, CUTS, under } from '../worlds.ts';

const CHAIN = 'src/slave/protocols/chain/chain.ts';
const READS = 'src/slave/replication/reads.ts';
const COPY = 'src/slave/replication/follower.ts';
const OWNER = 'src/slave/replication/owner.ts';

const bugs: readonly Bug[] = [
  {
    name: 'chain-answers-dirty',
    rule: 'chain',
    leavesOut: 'A node answers what is committed there, though somebody may have seen a newer version.',
    worlds: {
      ...CUTS,
      kinds: ['slow-link', 'slow-disk', 'rush'],
      clients: ['copy', 'copy', 'copy', 'copy', 'direct', 'direct'],
    },
    edits: [
      {
        file: READS,
        find: 'return this.#knowsFirst(replica, host) || !isDirty(replica, keys);',
        replace: 'return true;',
      },
    ],
  },
  {
    name: 'chain-answers-what-is-not-committed',
    rule: 'chain',
    leavesOut: 'A node believes that the tail has all that it has itself, and answers the newest version.',
    worlds: CRASHES,
    edits: [
      {
        file: READS,
        find: 'advance(replica, Math.min(committed, replica.durable), host);',
        replace: 'advance(replica, Math.max(committed, replica.durable), host);',
      },
    ],
  },
  {
    name: 'chain-forgets-what-it-sent',
    rule: 'chain',
    leavesOut:
      'A node whose next one is new, or back, goes on with what comes, and never sends what that has not seen.',
    edits: [
      {
        file: OWNER,
        find: '    const entries = log.between(sent, last, host.limits.catchUpBytes);\n    sent = entries.at(-1)?.seq ?? sent;\n',
        replace: '    const entries = log.between(last, last, host.limits.catchUpBytes);\n    sent = last;\n',
      },
    ],
  },
  {
    name: 'chain-acknowledged-by-the-head',
    rule: 'chain',
    leavesOut: 'A node takes for held by all behind it what it holds itself.',
    worlds: CRASHES,
    edits: [
      {
        file: CHAIN,
        find: '    advance(replica, heldUpTo(replica, host), host);\n',
        replace: '    advance(replica, replica.durable, host);\n',
      },
    ],
  },
  {
    name: 'chain-sends-on-before-its-disk',
    rule: 'chain',
    leavesOut:
      'A node sends on what its own disk does not have yet: the tail calls history what those before it may lose.',
    worlds: CRASHES,
    edits: [
      { file: CHAIN, find: 'entry && entry.seq <= durable;', replace: 'entry && entry.seq <= log.end.seq;' },
      {
        file: CHAIN,
        find: '  onProposed: () => undefined,\n',
        replace: '  onProposed: (replica, _, host) => pass(replica, host),\n',
      },
    ],
  },
  {
    name: 'chain-sends-out-of-order',
    rule: 'chain',
    leavesOut: 'What is sent again goes behind what is new, and the next node takes it as it comes.',
    edits: [
      {
        file: CHAIN,
        find: '      progress.sent = entry.seq;\n      entry = log.entryAt(entry.seq + 1);\n',
        replace:
          '      progress.sent = Math.max(progress.sent, entry.seq);\n      entry = log.entryAt(entry.seq + 2);\n',
      },
      { file: COPY, find: '  if (!log.isNext(entry)) return false;\n', replace: '' },
    ],
  },
  {
    name: 'chain-read-by-who-was-cut-off',
    rule: 'W5',
    leavesOut:
      'A node goes on answering what is settled there, though the others may have gone on without it.',
    worlds: CUTS,
    edits: [{ file: READS, find: 'now < replica.authorityUntil ||', replace: 'now < Infinity ||' }],
  },
  {
    name: 'chain-counts-an-older-answer',
    rule: 'chain',
    leavesOut: 'What the tail said before a read came answers it: a write in between is not seen.',
    test: 'test/slave/replication/reads.test.ts',
    edits: [{ file: READS, find: 'first.at > heardAt) return;', replace: 'heardAt < 0) return;' }],
  },
  {
    name: 'chain-tail-speaks-before-it-knows',
    rule: 'chain',
    leavesOut: 'A tail that has just caught up answers before its disk has what it has caught up with.',
    test: 'test/slave/replication/reads.test.ts',
    edits: [{ file: READS, find: ' && committed >= role.caughtUpTo', replace: '' }],
  },
  {
    name: 'chain-copy-calls-expired-gone',
    rule: 'W4',
    leavesOut: 'A copy says by its own clock that a key is gone, and the owner shows it again.',
    test: 'test/slave/replication/reads.test.ts',
    guardedBy: 'the judge: how far the clocks of a partition may lie apart, he forgives.',
    edits: [
      {
        file: 'src/slave/serving/reads/committed-reads.ts',
        find: '  return isStrong ? redirect(state, reading) : reply;\n',
        replace: '  return state.host.protocol === undefined ? redirect(state, reading) : reply;\n',
      },
    ],
  },
];

export const chain = under('chain', bugs);
