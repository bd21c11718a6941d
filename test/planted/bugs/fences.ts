/** Changes of ownership without one of their rules: what a fence tells, whom it waits for, what is history after it. */
import { LONG_LEASES } from '../../simulation/plan.ts';
import type { Bug } from '../bug.ts';
import { COPYING, CRASHES, CUTS, KEEPING } from '../worlds.ts';

const RESULTS = 'src/coordination/reconfiguration/results.ts';
const FENCING = 'src/coordination/reconfiguration/fencing.ts';
const HARD_STATE = 'src/slave/replication/hard-state.ts';
const OWNER = 'src/slave/replication/owner.ts';
const CONTROL = 'src/slave/inputs/control-input.ts';
const CONFIGURATIONS = 'src/slave/control/configurations.ts';

const OWN_LOG_FOR_THE_BEST = {
  file: OWNER,
  find: '  role.fetchingFrom = best.slave;\n  if (best.slave === undefined) catchUpAll(replica, host);\n  else fetch(replica, best.slave, replica.committed, host);',
  replace: '  catchUpAll(replica, host);',
};

export const fences: readonly Bug[] = [
  {
    name: 'leaves-with-copies',
    rule: 'N3',
    leavesOut: 'A slave may leave when it owns nothing, though it holds copies that nobody else has.',
    worlds: COPYING,
    edits: [
      {
        file: 'src/coordination/reconfiguration/holders.ts',
        find: 'for (const { members } of configurations) for (const { slave } of members) holders.add(slave);',
        replace: 'for (const { members } of configurations) if (members[0]) holders.add(members[0].slave);',
      },
    ],
  },
  {
    name: 'fence-answered-before-its-disk',
    rule: 'F1',
    leavesOut: 'A slave answers a fence that a crash can still make it forget.',
    edits: [
      {
        file: HARD_STATE,
        find: '  whenDurable(host, () => {\n    // A duplicate fence may arrive',
        replace:
          '  const atOnce = (then: () => void): void => then();\n  atOnce(() => {\n    // A duplicate fence may arrive',
      },
      {
        file: CONTROL,
        find: `  whenDurable(host, (later) => {
    if (replies.length > 0) later.out.tell({ kind: 'fenced', epoch: number, answers: replies });
  });`,
        replace:
          "  if (replies.length > 0) host.out.tell({ kind: 'fenced', epoch: number, answers: replies });",
      },
    ],
  },
  {
    name: 'fence-forgotten-by-a-restart',
    rule: 'N2',
    leavesOut: 'A restarted slave remembers what it adopted, but not what it was fenced for.',
    worlds: CRASHES,
    edits: [
      {
        file: HARD_STATE,
        find: '  replica.fence = replica.durableFence = epoch(hardState.fence);\n',
        replace: '  replica.fence = replica.durableFence = epoch(hardState.configuration.epoch);\n',
      },
    ],
  },
  {
    name: 'fenced-owner-serves-on',
    rule: 'F2',
    leavesOut: 'A fenced owner relies on the promises that it has until they are over.',
    edits: [
      {
        file: HARD_STATE,
        find: `    standStill(replica, host);
    replica.fence = number;
    dropHeld(replica);`,
        replace: '    replica.fence = number;',
      },
    ],
  },
  {
    name: 'fenced-still-promises',
    rule: 'F2',
    leavesOut: 'A fenced replica goes on promising, beyond what it told the coordination server.',
    edits: [
      {
        file: 'src/slave/replication/leases.ts',
        find: 'isMember(replica) && !isFenced(replica) && replica.durableFence === replica.fence;',
        replace: 'isMember(replica);',
      },
    ],
  },
  {
    name: 'shrinks-without-waiting',
    rule: 'F3',
    leavesOut:
      'The new configuration is announced while a slave that did not answer still reads on promises.',
    worlds: CUTS,
    edits: [
      { file: FENCING, find: '    if (state.now < leasesEnd(round.replies)) continue;\n', replace: '' },
    ],
  },
  {
    name: 'waits-for-the-dead-only',
    rule: 'F3',
    leavesOut: 'Only promises to the dead are waited for: who was merely too slow to answer still reads.',
    worlds: CUTS,
    edits: [
      {
        file: FENCING,
        find: '    if (state.now < leasesEnd(round.replies)) continue;\n',
        replace: `    const isAnyoneDead = round.intention.ask.some(({ slave }) => !isAlive(state, slave));
    if (isAnyoneDead && state.now < leasesEnd(round.replies)) continue;
`,
      },
    ],
  },
  {
    name: 'waits-for-nobody-unlisted',
    rule: 'F3',
    leavesOut:
      'Promises to those whom the metadata log does not list are not waited for: a grow may be in force all the same.',
    guardedBy:
      'P4: only the owner reads as the authority, and no grow changes it, so the metadata log lists it; for an older one the fence that ended it has waited.',
    test: 'test/coordination/reconfiguration/fencing.test.ts',
    edits: [
      {
        file: FENCING,
        find: '    if (state.now < leasesEnd(round.replies)) continue;\n',
        replace: `    const listed = new Set(configurationAt(state, partition).members.map(({ slave }) => slave));
    if (state.now < leasesEnd(round.replies, listed)) continue;
`,
      },
      {
        file: FENCING,
        find: 'function leasesEnd(replies: ReadonlyMap<SlaveId, HeardReply>): Instant {',
        replace:
          'function leasesEnd(replies: ReadonlyMap<SlaveId, HeardReply>, listed: ReadonlySet<SlaveId>): Instant {',
      },
      {
        file: FENCING,
        find: '      if (!replies.has(slave)) end =',
        replace: '      if (!replies.has(slave) && listed.has(slave)) end =',
      },
    ],
  },
  {
    name: 'promises-forgotten-once-told',
    rule: 'F1',
    leavesOut: 'What was promised under another epoch, or told to a fence before, is not told again.',
    worlds: { ...CUTS, kinds: ['cut-off', 'crash-coordination-behind', 'slow-control', 'crash'] },
    edits: [
      {
        file: HARD_STATE,
        find: '    for (const [slave, until] of given) if (until <= host.now) given.delete(slave);\n',
        replace: '    given.clear();\n',
      },
      {
        file: HARD_STATE,
        find: '  // Give the new owner time to be heard before standing for election.\n',
        replace: '  replica.given.clear();\n',
      },
    ],
  },
  {
    name: 'restarted-promised-nobody',
    rule: 'F1',
    leavesOut: 'A slave that has just started says that it promised nobody: it has only forgotten.',
    worlds: { ...CRASHES, pace: LONG_LEASES, kinds: ['crash-behind', 'crash', 'cut-off'] },
    test: 'test/slave/replication/hard-state.test.ts',
    edits: [
      {
        file: HARD_STATE,
        find: '    const unknownLeasesMs = Math.max(0, after(host.startedAt, host.leaseMs) - host.now);\n',
        replace: '    const unknownLeasesMs = 0;\n',
      },
    ],
  },
  {
    name: 'longer-log-wins',
    rule: 'F4',
    leavesOut: 'The best log is the longest: a long tail of an old epoch covers what was acknowledged since.',
    guardedBy:
      'F3: only members of the newest configuration are asked, and each was caught up with it before anything was written.',
    test: 'test/slave/log/position.test.ts',
    edits: [
      {
        file: 'src/slave/log/position.ts',
        find: 'a.epoch - b.epoch || a.seq - b.seq;',
        replace: 'a.seq - b.seq || a.epoch - b.epoch;',
      },
    ],
  },
  {
    name: 'own-log-is-the-best',
    rule: 'F4',
    leavesOut: 'A new owner makes its own log history, whoever has a better one.',
    guardedBy:
      'F6: what the others have beyond it is cut; it was acknowledged to nobody, since that needs every member.',
    test: 'test/slave/replication/owner.test.ts',
    edits: [OWN_LOG_FOR_THE_BEST],
  },
  {
    name: 'tails-left-as-they-are',
    rule: 'F4',
    leavesOut:
      'A new owner neither fetches what others have beyond its log, nor are they told to cut it off.',
    worlds: CRASHES,
    edits: [
      OWN_LOG_FOR_THE_BEST,
      {
        file: 'src/slave/replication/follower.ts',
        find: '  cutAfter(replica, item.end.seq, host);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'prepared-tail-discarded',
    rule: 'F4',
    leavesOut: 'A new owner discards what it does not know to be committed: some of it was acknowledged.',
    worlds: CRASHES,
    edits: [
      {
        file: OWNER,
        find: "import { advance, merge } from './history.ts';",
        replace: "import { advance, cutAfter, merge } from './history.ts';",
      },
      {
        file: OWNER,
        find: "  role.phase = 'catching-up';\n",
        replace: "  role.phase = 'catching-up';\n  cutAfter(replica, replica.committed, host);\n",
      },
    ],
  },
  {
    name: 'restarted-owner-goes-on',
    rule: 'F5',
    leavesOut: 'An owner that restarts goes on under its old epoch: a copy holds what it sent and lost.',
    worlds: CRASHES,
    edits: [
      {
        file: 'src/coordination/reconfiguration/replicate.ts',
        find: '  return owner?.boot.nonce !== ownerNonce;\n',
        replace: "  return owner === undefined && ownerNonce !== '';\n",
      },
      {
        file: CONFIGURATIONS,
        find: '  if (configuration.epoch < replica.fence || configuration.epoch <= replica.configuration.epoch) return;\n',
        replace: `  const { role } = replica;
  if (configuration.epoch === replica.fence && role.kind === 'owner' && role.phase === 'closed') {
    role.phase = 'open';
    for (const { slave } of configuration.members) onPeerLink(replica, slave, host);
    return;
  }
  if (configuration.epoch < replica.fence || configuration.epoch <= replica.configuration.epoch) return;
`,
      },
      {
        file: CONFIGURATIONS,
        find: "import { takeOffice } from '../replication/owner.ts';",
        replace: "import { onPeerLink, takeOffice } from '../replication/owner.ts';",
      },
    ],
  },
  {
    name: 'announced-before-committed',
    rule: 'N1',
    leavesOut:
      'A configuration is announced before the metadata log holds it: a crash gives its number to another.',
    worlds: KEEPING,
    edits: [
      {
        file: RESULTS,
        find: `  state.continuations.push(() => {
    for (const partition of results.keys()) {
      state.concluding.delete(partition);`,
        replace: `  const atOnce = (then: () => void): void => then();
  atOnce(() => {
    for (const partition of results.keys()) {
      state.concluding.delete(partition);`,
      },
    ],
  },
  {
    name: 'intention-not-committed',
    rule: 'N1',
    leavesOut:
      'A number is committed with its result only: a restarted coordination server gives it out again.',
    worlds: KEEPING,
    edits: [
      {
        file: RESULTS,
        find: `  for (const partition of partitions) {
    const configuration = configurationAt(state, partition);
    const intention = state.intentions.get(partition);
    const removals = state.removals.get(partition);
    state.changes.push(partitionChange(partition, { configuration, intention, removals }));
  }
  const number = state.lastNumber;
  state.changes.push(headChangeOf(state));`,
        replace: '  const number = state.lastNumber;',
      },
    ],
  },
  {
    name: 'last-dump-from-a-part',
    rule: 'F8',
    leavesOut: 'A machine that has only some partitions takes its store for the whole of the data.',
    test: 'test/slave/serving/backup/whole-copy.test.ts',
    edits: [
      {
        file: 'src/slave/serving/backup/whole-copy.ts',
        find: 'view.configurations.every(',
        replace: 'view.configurations.some(',
      },
    ],
  },
  {
    name: 'last-dump-of-a-cut-off-machine',
    rule: 'F8',
    leavesOut: 'A machine that is cut off takes its store for current, since its old view lists it.',
    test: 'test/slave/serving/backup/whole-copy.test.ts',
    edits: [
      {
        file: 'src/slave/serving/backup/whole-copy.ts',
        find: ' && (at < one.authorityUntil || isConfirmed(one, at))',
        replace: '',
      },
    ],
  },
  {
    name: 'all-but-one-step-down',
    rule: 'F8',
    leavesOut:
      'Slaves that stop together leave the newest data with one of them, and the others cannot go on without it.',
    test: 'test/coordination/membership/stepping-down.test.ts',
    edits: [
      {
        file: 'src/coordination/membership/stepping-down.ts',
        find: 'membersMin(state) - staying.length',
        replace: 'Math.min(1, membersMin(state)) - staying.length',
      },
    ],
  },
];
