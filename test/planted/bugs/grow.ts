/** Grow without one of its rules: when a learner counts, what it must hold, and who it is. */
import { LONG_LEASES } from '../../simulation/plan.ts';
import type { Bug } from '../bug.ts';
import { COPYING, CRASHES } from '../worlds.ts';

const FENCING = 'src/coordination/reconfiguration/fencing.ts';
const SENDER = 'src/slave/migration/sender.ts';
const HARD_STATE = 'src/slave/replication/hard-state.ts';

export const grow: readonly Bug[] = [
  {
    name: 'learner-adopted-nearly-caught-up',
    rule: 'G1',
    leavesOut: 'A learner becomes a member when it lacks only a little.',
    edits: [
      {
        file: SENDER,
        find: '  if (lack === 0) return startAdoption(replica, grow, host);\n',
        replace:
          '  if (lack <= host.limits.nearlyCaughtUpEntries) return startAdoption(replica, grow, host);\n',
      },
    ],
  },
  {
    name: 'learner-counted-without-its-snapshot',
    rule: 'G1',
    leavesOut: 'A learner counts as caught up by its log alone, though its snapshot is not whole.',
    worlds: COPYING,
    edits: [
      {
        file: SENDER,
        find: "  if (grow.stage === 'catching-up') tryToAdopt(replica, host);\n",
        replace: "  if (grow.stage !== 'adopting') tryToAdopt(replica, host);\n",
      },
      {
        file: SENDER,
        find: "  if (grow?.stage !== 'catching-up' || !isSourceSound(grow)) return;\n  const lack",
        replace: "  if (grow === undefined || grow.stage === 'adopting') return;\n  const lack",
      },
    ],
  },
  {
    name: 'part-counted-before-its-disk',
    rule: 'G1',
    leavesOut: 'A learner says that it has a part of the snapshot before its disk has it.',
    worlds: { ...CRASHES, kinds: ['crash-behind', 'crash', 'stalled-tables', 'slow-disk'] },
    edits: [
      {
        file: 'src/slave/migration/receiver.ts',
        find: '  const { grow, base: epoch, owner, saved: next, isOnward, begin } = learning;\n',
        replace: '  const { grow, base: epoch, owner, next, isOnward, begin } = learning;\n',
      },
      {
        file: 'src/slave/migration/receiver.ts',
        find: '  checkpointNow(replica, host, (later) => {\n    learning.saved = next;\n    sayState(replica, later);\n  });',
        replace:
          '  checkpointNow(replica, host, () => {\n    learning.saved = next;\n  });\n  sayState(replica, host);',
      },
    ],
  },
  {
    name: 'part-read-anew-counted-as-the-first',
    rule: 'G1',
    leavesOut:
      'A part that is sent again may end further on than the first time; the next one begins there, though the learner took the first.',
    test: 'test/slave/migration/sender.test.ts',
    edits: [
      {
        file: SENDER,
        find: '  grow.next = earlier(grow.next, next);\n',
        replace: '  grow.next = next;\n',
      },
    ],
  },
  {
    name: 'ack-of-an-earlier-lesson',
    rule: 'G1',
    leavesOut: 'A learner that has begun anew acknowledges what it had before: that is gone.',
    guardedBy:
      'The order of a link and of a disk: such an acknowledgement leaves before the word that the learner is empty and ready, and behind that word its owner counts anew (startStream).',
    test: 'test/slave/migration/receiver.test.ts',
    edits: [
      {
        file: 'src/slave/replication/follower.ts',
        find: '      if (learningOf(replica) !== learning) continue;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'newcomer-not-asked-for-what-is-in-flight',
    rule: 'G2',
    leavesOut: 'Writes that are under way when the larger list is adopted are answered without the newcomer.',
    test: 'test/slave/migration/sender.test.ts',
    edits: [
      {
        file: HARD_STATE,
        find: 'progress.acked = before.get(slave)?.acked ?? 0;',
        replace: 'progress.acked = before.get(slave)?.acked ?? replica.log.end.seq;',
      },
      {
        file: SENDER,
        find: '  grow.heldBackUntil ??= after(host.now, HOLD_BACK_MS);\n',
        replace:
          '  if (grow.heldBackUntil !== undefined) host.released.add(replica);\n  grow.heldBackUntil = undefined;\n',
      },
    ],
  },
  {
    name: 'larger-list-told-before-its-disk',
    rule: 'G2',
    leavesOut:
      'The owner tells of the larger list before it is durable: a crash brings the smaller one back.',
    guardedBy:
      'F5: after that crash it serves nobody before a fence, and the metadata log, or whoever has adopted the larger list, tells of it there (F1).',
    test: 'test/slave/migration/sender.test.ts',
    edits: [
      {
        file: SENDER,
        find: '  host.out.afterDurable((durable) => {\n    // A failover',
        replace:
          '  const atOnce = (then: (later: Host) => void): void => then(host);\n  atOnce((durable) => {\n    // A failover',
      },
    ],
  },
  {
    name: 'members-by-id-alone',
    rule: 'N3',
    leavesOut:
      'Members are compared by slave id: a slave that returns empty is taken for the one that was full.',
    worlds: {
      ...CRASHES,
      kinds: ['wipe', 'wipe', 'crash-coordination', 'slow-control'],
      pace: LONG_LEASES,
    },
    edits: [
      {
        file: 'src/common/view.ts',
        find: 'a.slave === b.slave && a.store === b.store;',
        replace: 'a.slave === b.slave;',
      },
      {
        file: 'src/coordination/reconfiguration/situation.ts',
        find: '  alive.has(slave) && view.slaves.get(slave)?.store === store;\n',
        replace: '  alive.has(slave) && view.slaves.has(slave);\n',
      },
      {
        file: FENCING,
        find: '  isAlive(state, slave) && state.view.slaves.get(slave)?.store === store;\n',
        replace: '  isAlive(state, slave);\n',
      },
      {
        file: FENCING,
        find: 'round.replies.get(slave)?.store === store && isAwaited(state, { slave, store })',
        replace: 'round.replies.has(slave) && isAlive(state, slave)',
      },
      {
        file: 'src/coordination/reconfiguration/fencing.ts',
        find: 'member.slave === slave && member.store === store);',
        replace: 'member.slave === slave);',
      },
      {
        file: HARD_STATE,
        find: '  member.slave === self.slave && member.store === self.store;\n',
        replace: '  member.slave === self.slave;\n',
      },
      {
        file: 'src/slave/replication/follower.ts',
        find: 'slave === host.self.slave && store === host.self.store,',
        replace: 'slave === host.self.slave,',
      },
      {
        file: 'src/slave/inputs/peer-input.ts',
        find: '  replica.peers.get(slave)?.member.store === store;\n',
        replace: '  replica.peers.has(slave);\n',
      },
      {
        file: 'src/slave/inputs/peer-input.ts',
        find: '    (member) => member.slave === from && member.store === store,\n',
        replace: '    (member) => member.slave === from,\n',
      },
    ],
  },
  {
    name: 'led-on-from-what-is-gone',
    rule: 'G4',
    leavesOut:
      'A learner is led on as its owner decided last, and not as it began: an offer that came twice, or late, may have changed that.',
    test: 'test/slave/migration/sender.test.ts',
    edits: [
      {
        file: 'src/slave/migration/sender.ts',
        find: '  grow.begin = base;\n',
        replace: '',
      },
      {
        file: 'src/slave/migration/sender.ts',
        find: '  if (isOnward) beginCatchUp',
        replace: "  if (grow.mode === 'onward') beginCatchUp",
      },
    ],
  },
  {
    name: 'led-on-from-any-place',
    rule: 'G4',
    leavesOut:
      'An owner leads a former member on from what it has, whether that is part of the history or not.',
    test: 'test/slave/migration/sender.test.ts',
    edits: [
      {
        file: 'src/slave/migration/sender.ts',
        find: 'has.seq > 0 && has.seq <= committed && (log.has(has) || isWorthBacklog(replica, has, host))',
        replace: 'has.seq > 0 && has.seq >= log.base.seq && has.seq <= committed',
      },
      {
        file: 'src/slave/migration/sender.ts',
        find: '  if (!isKept) return giveUp(replica, grow, host);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'backlog-of-any-history',
    rule: 'G6',
    leavesOut: 'A former member is sent the backlog, although its last entry is of another epoch.',
    test: 'test/contract/return.test.ts',
    edits: [
      { file: 'src/slave/log/backlog.ts', find: '?.previousEpoch === epoch', replace: ' !== undefined' },
    ],
  },
  {
    name: 'ack-of-an-earlier-attempt',
    rule: 'G1',
    leavesOut: 'A late acknowledgement counts for entries that the learner has cut off since.',
    test: 'test/contract/return.test.ts',
    edits: [
      {
        file: 'src/slave/migration/sender.ts',
        find: 'item.echo < grow.streamedAt',
        replace: 'grow.part === -1',
      },
    ],
  },
  {
    name: 'half-a-copy-resumed',
    rule: 'G4',
    leavesOut: 'A full sync that was interrupted goes on like a partial resync.',
    test: 'test/contract/return.test.ts',
    edits: [{ file: 'src/slave/replication/replica.ts', find: ' && replica.role.isOnward);', replace: ');' }],
  },
  {
    name: 'half-a-copy-offered',
    rule: 'G4',
    leavesOut: 'What a learner had copied by half is kept when it is left out, and offered like a whole.',
    worlds: COPYING,
    edits: [
      {
        file: 'src/slave/replication/hard-state.ts',
        find: 'const isWhole = isMember(replica) || canResume(replica);',
        replace: "const isWhole = replica.role.kind !== 'absent';",
      },
    ],
  },
];
