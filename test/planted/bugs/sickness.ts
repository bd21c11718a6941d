/** A cluster that keeps a sick machine, or sends away a sound one. */
import type { Bug } from '../bug.ts';

const VERDICTS = 'test/coordination/health/verdicts.test.ts';
const MEMBERS = 'test/coordination/membership/members-minimum.test.ts';
const PROBING = 'test/slave/control/probing.test.ts';
const HOLDS = 'src/coordination/reconfiguration/fence-holds.ts';

export const sickness: readonly Bug[] = [
  {
    name: 'small-probes',
    rule: 'U1',
    leavesOut: 'Probes fit into one packet, so a link that drops large ones looks sound.',
    test: PROBING,
    edits: [{ file: 'src/slave/control/probing.ts', find: 'items: PADDING', replace: 'items: []' }],
  },
  {
    name: 'slow-without-comparison',
    rule: 'U2',
    leavesOut: 'A disk is slow whatever the others take.',
    test: VERDICTS,
    edits: [
      { file: 'src/coordination/health/symptoms.ts', find: 'DISK_FACTOR = 3', replace: 'DISK_FACTOR = 0' },
    ],
  },
  {
    name: 'one-link-has-no-culprit',
    rule: 'U2',
    leavesOut: 'A slave that does not hear the leader stays a member while its heartbeats arrive.',
    test: VERDICTS,
    edits: [
      { file: 'src/coordination/health/symptoms.ts', find: 'this.#isCutFromLeader(one) || ', replace: '' },
    ],
  },
  {
    name: 'relapse-costs-nothing',
    rule: 'U3',
    leavesOut: 'A slave that is sick again and again returns as quickly as at first.',
    test: VERDICTS,
    edits: [
      { file: 'src/coordination/health/verdicts.ts', find: 'DOUBLED_MAX = 4', replace: 'DOUBLED_MAX = 0' },
    ],
  },
  {
    name: 'sick-owner-stays',
    rule: 'U4',
    leavesOut: 'The placement does not look at the health of an owner.',
    test: VERDICTS,
    edits: [
      {
        file: 'src/coordination/reconfiguration/target.ts',
        find: 'soundFirst(view, wanted)',
        replace: 'wanted',
      },
    ],
  },
  {
    name: 'sick-owner-keeps-leases',
    rule: 'U4',
    leavesOut: 'Members that elect their owner wait for a sick one to hand over.',
    test: 'test/slave/protocols/raft/elections.test.ts',
    edits: [
      {
        file: 'src/slave/replication/leases.ts',
        find: '!isToBeReplaced(replica, to, host) && ',
        replace: '',
      },
    ],
  },
  {
    name: 'refused-lease-is-echoed',
    rule: 'U4',
    leavesOut: 'An acknowledgement counts as a lease although none was given.',
    test: 'test/slave/protocols/raft/elections.test.ts',
    edits: [
      {
        file: 'src/slave/protocols/successor.ts',
        find: '? sentAt : NO_ECHO',
        replace: '? sentAt : sentAt',
      },
    ],
  },
  {
    name: 'gaps-mean-nothing',
    rule: 'U5',
    leavesOut: 'A leader that is losing heartbeats declares a slave dead after one window.',
    test: 'test/coordination/health/heartbeat-loss.test.ts',
    edits: [
      {
        file: 'src/coordination/health/heartbeat-loss.ts',
        find: '&& areBeatsLost(state, unluckyMs)',
        replace: '&& false',
      },
    ],
  },
  {
    name: 'lost-window-is-forgotten',
    rule: 'U5',
    leavesOut: 'A slave whose heartbeats were lost for a window returns as a sound member.',
    test: 'test/coordination/health/heartbeat-loss.test.ts',
    edits: [
      {
        file: 'src/coordination/health/failure-detection.ts',
        find: 'wasWindowLost(state, heartbeat)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'leader-that-hears-nobody-buries',
    rule: 'U5',
    leavesOut: 'A leader that receives nothing declares all others dead before it steps down.',
    test: 'test/coordination/health/heartbeat-loss.test.ts',
    edits: [
      {
        file: 'src/coordination/health/heartbeat-loss.ts',
        find: 'isSilentWithMost(state, record))',
        replace: 'false)',
      },
    ],
  },
  {
    name: 'lossy-owner-stays',
    rule: 'U2',
    leavesOut: 'Links that are slow in turn count against the followers.',
    test: 'test/coordination/health/verdicts.test.ts',
    edits: [{ file: 'src/coordination/health/symptoms.ts', find: 'own.length < 2', replace: 'true' }],
  },
  {
    name: 'deaf-leader-buries',
    rule: 'U5',
    leavesOut: 'A leader that gets no UDP declares all others dead.',
    test: 'test/coordination/health/heartbeat-loss.test.ts',
    edits: [
      {
        file: 'src/coordination/health/failure-detection.ts',
        find: 'isSpared(state, slave)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'resigns-for-the-sick',
    rule: 'U6',
    leavesOut: 'A sick leader resigns although no standby is better off.',
    test: 'test/coordination/election/resignation.test.ts',
    edits: [
      {
        file: 'src/coordination/election/resignation.ts',
        find: '< severityOf(own)',
        replace: '<= severityOf(own)',
      },
    ],
  },
  {
    name: 'every-clock-is-believed',
    rule: 'U7',
    leavesOut: 'A slave goes by its own clock, whatever the others say.',
    test: 'test/coordination/health/clocks.test.ts',
    edits: [{ file: 'src/coordination/health/clocks.ts', find: '!isRight(one, leadMs)', replace: 'false' }],
  },
  {
    name: 'patience-without-end',
    rule: 'U8',
    leavesOut: 'Requests wait for as long as there is no leader.',
    test: PROBING,
    edits: [
      {
        file: 'src/slave/control/deadlines.ts',
        find: 'now < after(health.troubleSince, requestTimeoutMs)',
        replace: 'true',
      },
    ],
  },
  {
    name: 'fence-ends-with-one',
    rule: 'F9',
    leavesOut: 'A fence leaves one member although no other can be added.',
    test: MEMBERS,
    edits: [{ file: HOLDS, find: 'if (isTooFew(state, round, result))', replace: 'if (false)' }],
  },
  {
    name: 'ok-on-one-disk',
    rule: 'F9',
    leavesOut: 'A write that was under way is acknowledged by the last member.',
    test: PROBING,
    edits: [
      {
        file: 'src/slave/replication/history.ts',
        find: 'first.isLogged && isShort(replica, host)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'first-back-goes-on',
    rule: 'F10',
    leavesOut: 'After a power failure the first member that answers decides which writes count.',
    test: MEMBERS,
    edits: [{ file: HOLDS, find: 'return leftMs > 0 ?', replace: 'return false ?' }],
  },
  {
    name: 'damaged-goes-on-alone',
    rule: 'F10',
    leavesOut: 'A damaged member that is back first takes the place of the sound ones.',
    test: MEMBERS,
    edits: [{ file: HOLDS, find: 'if (isAllDamaged(state, round, result))', replace: 'if (false)' }],
  },
  {
    name: 'forgotten-still-awaited',
    rule: 'F11',
    leavesOut: 'A fence goes on waiting for a member that an operator has forgotten.',
    test: MEMBERS,
    edits: [{ file: HOLDS, find: 'view.slaves.get(member.slave)?.isGivenUp !== true', replace: 'true' }],
  },
  {
    name: 'other-history-admitted',
    rule: 'N6',
    leavesOut: 'A slave with writes that the cluster lacks is admitted, and overwritten.',
    test: 'test/simulation/reverts.test.ts',
    edits: [
      {
        file: 'src/coordination/membership/other-history.ts',
        find: '  claims.filter((claim) => {',
        replace: '  [].filter((claim) => {',
      },
    ],
  },
  {
    name: 'commit-mark-ignored',
    rule: 'N6',
    leavesOut: 'A slave that was killed knows entries to be committed only up to its last checkpoint.',
    test: 'test/slave/log/commit-mark.test.ts',
    edits: [
      { file: 'src/slave/persistence/recovery.ts', find: '  recallCommitted(state, store);', replace: '' },
    ],
  },
  {
    name: 'writers-never-slowed',
    rule: 'G8',
    leavesOut: 'Writers keep a learner behind for ever.',
    test: 'test/slave/replication/throttle.test.ts',
    edits: [
      { file: 'src/slave/replication/throttle.ts', find: 'this.#heldSince ??= now;', replace: 'return;' },
    ],
  },
  {
    name: 'dial-waits-for-dns',
    rule: 'I18',
    leavesOut: 'Each dial waits for a lookup, however long that takes.',
    test: 'test/common/dns-cache.test.ts',
    edits: [
      { file: 'src/common/dns-cache.ts', find: 'this.addressesOf(name).length > 0;', replace: 'false;' },
    ],
  },
  {
    name: 'discarded-keys-left',
    rule: 'W11',
    leavesOut: 'A discarded database loses its mark while it still has keys.',
    test: 'test/slave/serving/writes/discarded.test.ts',
    edits: [
      {
        file: 'src/slave/serving/writes/discarded.ts',
        find: 'part.next === undefined && !clearing.hasFound',
        replace: 'true',
      },
    ],
  },
  {
    name: 'copy-expels-original',
    rule: 'I2',
    leavesOut: 'A copy of a directory takes the place of the slave that uses it.',
    test: MEMBERS,
    edits: [
      {
        file: 'src/coordination/membership/identities.ts',
        find: ' ?? refusalOfClone(state, known, message)',
        replace: '',
      },
    ],
  },
  {
    name: 'copy-outruns-original',
    rule: 'I2',
    leavesOut: 'A new leader admits a copy of a directory that registers before the slave that uses it.',
    test: 'test/coordination/membership/registration.test.ts',
    edits: [
      {
        file: 'src/coordination/membership/identities.ts',
        find: 'state.grace.policy.hasOneSlave === true',
        replace: 'true',
      },
    ],
  },
];
