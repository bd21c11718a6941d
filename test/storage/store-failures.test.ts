/** What users read when a store cannot be opened, and the reason by which programs tell failures apart. */
import { constants } from 'node:os';
import { getSystemErrorName } from 'node:util';

import { expect } from 'chai';

import { failureOf, openingFailureOf } from '../../src/storage/store-failures.ts';
import { type FailureReason, StoreFailure } from '../../src/common/store/ordered-store.ts';

const errorWith = (code: string | number): Error => Object.assign(new Error('it said no'), { code });

describe('a store that cannot be opened', () => {
  const situations: readonly (readonly [string, unknown, FailureReason, string])[] = [
    [
      'is in use',
      new StoreFailure('/d is in use by process 7', { reason: 'in-use' }),
      'in-use',
      '/d is in use by process 7: stop that process, or choose another directory with --dir',
    ],
    [
      'finds no space, as Node says it',
      errorWith('ENOSPC'),
      'no-space',
      'no space is left in /d: free some space',
    ],
    ['finds no space, as LMDB says it', errorWith(28), 'no-space', 'no space is left in /d: free some space'],
    [
      'may not use its directory',
      errorWith('EACCES'),
      'no-access',
      'the store in /d cannot be opened: it said no: choose a directory that this user can write to with --dir',
    ],
    ['is refused by LMDB', errorWith(-30796), 'damaged', 'the store in /d cannot be opened: it said no'],
    ['is not whole', new StoreFailure('commit 3 is missing'), 'damaged', 'commit 3 is missing'],
  ];
  for (const [title, error, reason, message] of situations) {
    it(`says what to do when it ${title}`, () => {
      const failure = openingFailureOf(error, '/d');
      expect([failure.reason, failure.message]).to.deep.equal([reason, message]);
    });
  }

  it('is not misread because of the name of its directory', () => {
    const failure = openingFailureOf(errorWith(-30796), '/in use/no space');
    expect(failure.reason).to.equal('damaged');
  });
});

describe('a store that fails while it is in use', () => {
  it('can be trusted again only if the disk was full', () => {
    const reasonOf = (code: string | number): FailureReason => failureOf(errorWith(code), 'it failed').reason;
    expect(['ENOSPC', 'EDQUOT', 28].map(reasonOf)).to.deep.equal(['no-space', 'no-space', 'no-space']);
    expect(['EIO', 'EACCES', 5].map(reasonOf)).to.deep.equal(['damaged', 'damaged', 'damaged']);
  });

  it('takes a quota that is used up for a full disk, as Node and as LMDB say it', () => {
    const { EDQUOT } = constants.errno;
    const ofNode = Object.assign(errorWith(getSystemErrorName(-EDQUOT)), { errno: -EDQUOT });
    for (const error of [ofNode, errorWith(EDQUOT)])
      expect(failureOf(error, 'it failed').reason).to.equal('no-space');
  });

  it('keeps the first reason that is known', () => {
    const first = failureOf(errorWith('ENOSPC'), 'the root');
    expect(failureOf(first, 'the store')).to.equal(first);
  });
});
