/** What is wished for partitions whose members govern themselves, case by case. */
import { expect } from 'chai';

import { epoch, type SlaveId, slaveId } from '../../../src/common/ids.ts';
import type { MembersRequest } from '../../../src/common/message/control.ts';
import type { Member, SlaveRecord } from '../../../src/common/view.ts';
import { selfGovernedStep } from '../../../src/coordination/reconfiguration/raft-planner.ts';
import type { Situation, Step } from '../../../src/coordination/reconfiguration/situation.ts';
import { configuration, P, SETTINGS, storeOf } from '../../support/fakes/slave-bench.ts';

const ids = (names: string): readonly SlaveId[] => names.split('').map(slaveId);

interface Case {
  /** The owner first. */
  readonly members: string;
  readonly wanted: string;
  readonly alive?: string;
  readonly unfit?: string;
  readonly isClosed?: boolean;
  /** Slaves that have another store than when they became members. */
  readonly wiped?: string;
}

function situationOf({
  members,
  wanted,
  alive = 'abcde',
  unfit = '',
  isClosed,
  wiped = '',
}: Case): Situation {
  const recordOf = (name: string): SlaveRecord => ({
    id: slaveId(name),
    store: storeOf(wiped.includes(name) ? `new ${name}` : name),
    boot: { count: 1, nonce: `${name}.1` },
    host: 'host',
    port: 1,
    peerPort: 2,
    pid: 3,
    stage: 'alive',
  });
  const settings = { ...SETTINGS, partitions: 1, replicas: 3, replication: 'raft' } as const;
  const slaves = new Map(ids('abcde').map((id) => [id, recordOf(id)]));
  return {
    view: { clusterId: 'c', epoch: epoch(9), settings, slaves, configurations: [configuration(5, members)] },
    alive: new Set(ids(alive)),
    target: [ids(wanted)],
    intentions: new Map(),
    underWay: new Set(),
    cut: new Map(),
    unfit: new Map([[P, new Set(ids(unfit))]]),
    resting: new Set(),
    full: new Set(),
    avoided: new Set(),
    serving: new Set(isClosed === true ? [] : [P]),
  };
}

function stepOf(one: Case): Step | undefined {
  return selfGovernedStep(situationOf(one), P, configuration(5, one.members));
}

const nameOf = ({ slave, store }: Member): string => (store === storeOf(slave) ? slave : `new ${slave}`);

const textOf = ({ comes, goes, leads }: MembersRequest): string =>
  [comes && `${nameOf(comes)} comes`, goes && `${nameOf(goes)} goes`, leads && `${leads} leads`]
    .filter((part) => part !== undefined)
    .join(', ');

function requested(one: Case): string {
  const step = stepOf(one);
  return step?.kind === 'wish' ? textOf(step.membersRequest) : (step?.kind ?? 'nothing');
}

describe('which members are wanted for members that govern themselves', () => {
  const cases: readonly (readonly [what: string, one: Case, expected: string])[] = [
    ['nothing, if all is as it should be', { members: 'abc', wanted: 'abc' }, 'nothing'],
    ['another slave for a dead one', { members: 'abc', wanted: 'abd', alive: 'abde' }, 'd comes, c goes'],
    ['a new member before a surplus one goes', { members: 'abc', wanted: 'abd' }, 'd comes'],
    ['and then that this one goes', { members: 'abcd', wanted: 'abd' }, 'c goes'],
    ['the owner that the ring prefers', { members: 'bac', wanted: 'abc' }, 'a leads'],
    ['it before the present one goes', { members: 'bacd', wanted: 'acd' }, 'a leads'],
    ['one more member if there are too few', { members: 'ab', wanted: 'abc' }, 'c comes'],
    [
      'that a member goes whose slave has lost its store and is leaving',
      { members: 'abc', wanted: 'ab', wiped: 'c' },
      'c goes',
    ],
    [
      'nothing for a dead member that nobody can replace',
      { members: 'abc', wanted: 'ab', alive: 'ab' },
      'nothing',
    ],
    [
      'that a dead member goes if there are enough others',
      { members: 'abcd', wanted: 'abd', alive: 'abd' },
      'c goes',
    ],
    [
      'that a slave comes back which has lost its store',
      { members: 'abc', wanted: 'abc', wiped: 'c' },
      'new c comes, c goes',
    ],
    [
      'that a member goes which cannot follow any more',
      { members: 'abc', wanted: 'abc', unfit: 'b' },
      'b goes',
    ],
    ['nothing while there is no owner', { members: 'abc', wanted: 'abd', isClosed: true }, 'nothing'],
    ['nothing of a dead owner', { members: 'abc', wanted: 'bcd', alive: 'bcd' }, 'nothing'],
  ];
  for (const [what, one, expected] of cases) it(what, () => expect(requested(one)).to.equal(expected));

  for (const [what, one, urgency] of [
    ['a copy that was never made', { members: 'a', wanted: 'abc' }, 'heal'],
    ['the copy of a dead slave', { members: 'abc', wanted: 'abd', alive: 'abde' }, 'heal'],
    ['a copy at a better place', { members: 'abc', wanted: 'abd' }, 'balance'],
  ] as const)
    it(`makes ${what} ${urgency === 'heal' ? 'at once' : 'when there is time'}`, () => {
      expect(stepOf(one)).to.include({ kind: 'wish', urgency });
    });

  it('calls a partition lost that has no majority, and names who could bring it back', () => {
    expect(stepOf({ members: 'abc', wanted: 'ade', alive: 'ade' })).to.deep.equal({
      kind: 'lost',
      partition: P,
      slaves: ids('bc'),
    });
  });
});
