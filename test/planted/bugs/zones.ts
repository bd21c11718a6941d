/** Zones without one of their rules. Simulated worlds have too few servers to show that. */
import type { Bug } from '../bug.ts';

const VOTES = 'src/coordination/election/voter-choice.ts';
const PROBES = 'src/coordination/reporting/probes.ts';
const DOMAINS = 'src/common/failure-domains.ts';

const OF_REDUNDANCY = 'test/coordination/membership/redundancy.test.ts';
const OF_VOTES = 'test/coordination/election/voter-choice-laws.test.ts';
const OF_PROBES = 'test/coordination/reporting/probes.test.ts';

export const zones: readonly Bug[] = [
  {
    name: 'absent-server-has-no-zone',
    rule: 'Z1',
    leavesOut: 'A zone that is down is forgotten, and its votes go to another, which then has three.',
    test: OF_VOTES,
    edits: [
      {
        file: 'src/coordination/election/absent-voters.ts',
        find: 'zone: this.#left.get(voter)?.zone,',
        replace: 'zone: undefined,',
      },
    ],
  },
  {
    name: 'zone-has-any-number-of-voters',
    rule: 'Z2',
    leavesOut:
      'A large zone gets the votes for which the others have no machines, and the quorum is lost with it.',
    test: OF_VOTES,
    edits: [{ file: VOTES, find: 'const ZONE_VOTERS_MAX = 2;', replace: 'const ZONE_VOTERS_MAX = 5;' }],
  },
  {
    name: 'second-vote-goes-to-any-zone',
    rule: 'Z3',
    leavesOut: 'Two voters of four that share a zone get three votes of five.',
    test: OF_VOTES,
    edits: [{ file: VOTES, find: '        inZoneOf(a, voters) - inZoneOf(b, voters) ||\n', replace: '' }],
  },
  {
    name: 'zone-safety-counts-machines',
    rule: 'Z4',
    leavesOut: 'A cluster is called safe although one zone has its quorum, or all replicas of a partition.',
    test: OF_PROBES,
    edits: [
      {
        file: PROBES,
        find: 'whyNeeded(state, contacts, zones);',
        replace: 'whyNeeded(state, contacts, machines.map(domainOf));',
      },
    ],
  },
  {
    name: 'safez-counts-zones',
    rule: 'Z5',
    leavesOut: 'In two zones the probe never succeeds, so a rolling restart never goes on.',
    test: OF_PROBES,
    edits: [
      {
        file: PROBES,
        find: 'whyNeeded(state, contacts, machines.map(domainOf))',
        replace: 'whyNeeded(state, contacts, zoneDomainsOf(state.view, machines))',
      },
    ],
  },
  {
    name: 'availability-zone-is-passed-over',
    rule: 'Z6',
    leavesOut: "A server with Valkey's configuration has no zone.",
    test: 'test/server/config/setup.test.ts',
    edits: [
      { file: 'src/server/config/classification.ts', find: ' && !isName(valueOf(directive));', replace: ';' },
    ],
  },
  {
    name: 'slave-is-a-machine',
    rule: 'Z7',
    leavesOut: 'Slaves of one machine count as apart, and hold all replicas of some partitions.',
    test: OF_REDUNDANCY,
    edits: [
      { file: DOMAINS, find: 'const machine = machineOf(record);', replace: 'const machine = record.id;' },
    ],
  },
  {
    name: 'ok-on-one-machine',
    rule: 'F9',
    leavesOut: 'Two slaves of one machine acknowledge a write.',
    test: 'test/simulation/shared-machines.test.ts',
    edits: [{ file: DOMAINS, find: 'machineCountOf(view, ids) === 1', replace: 'false' }],
  },
  {
    name: 'quorum-on-one-machine',
    rule: 'F9',
    leavesOut:
      "With raft, a dead machine's replica is rebuilt beside another, and the two acknowledge writes alone.",
    test: 'test/simulation/shared-machines.test.ts',
    edits: [
      {
        file: 'src/coordination/reconfiguration/quorum-spread.ts',
        find: '? live : wanted',
        replace: '? wanted : wanted',
      },
    ],
  },
  {
    name: 'forget-lowers-no-redundancy',
    rule: 'F12',
    leavesOut: 'A ring whose other machines are stopped and forgotten refuses writes for ever.',
    test: OF_REDUNDANCY,
    edits: [
      {
        file: 'src/coordination/membership/operator.ts',
        find: 'lowerRedundancy(state, slave);',
        replace: '',
      },
    ],
  },
  {
    name: 'takeover-lowers-redundancy',
    rule: 'J14',
    leavesOut: "A standby's unedited `--min-replicas 1` allows writes on one machine when it takes over.",
    test: 'test/coordination/io/metadata-log-store.test.ts',
    edits: [{ file: 'src/coordination/io/metadata-log-store.ts', find: '!isApplied || ', replace: '' }],
  },
  {
    name: 'redundancy-falls-with-a-death',
    rule: 'F12',
    leavesOut: 'When one of three machines dies, the ring returns to two replicas and to writes on one disk.',
    test: OF_REDUNDANCY,
    edits: [
      {
        file: 'src/coordination/membership/redundancy.ts',
        find: 'if (machines < MACHINES_SAFE) return;',
        replace:
          'if (machines < MACHINES_SAFE) return setRedundancy(state, { replicas: 2, machinesMin: undefined });',
      },
    ],
  },
];
