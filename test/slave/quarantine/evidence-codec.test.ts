import { expect } from 'chai';

import type { Key } from '../../../src/common/ids.ts';
import { type Evidence, NO_WORK } from '../../../src/slave/quarantine/crash-record.ts';
import {
  encodeEvidence,
  encodeHeader,
  evidenceIn,
  SLOT_AT,
  SLOT_BYTES,
} from '../../../src/slave/quarantine/evidence-codec.ts';

const NONE = { work: NO_WORK, isOutOfMemory: false };
const COMMAND = { work: 0xffff_ffff, isOutOfMemory: false };

function fileOf(watched: Evidence, traced: Evidence): Buffer {
  const file = Buffer.alloc(SLOT_AT.traced + SLOT_BYTES);
  encodeEvidence(watched).copy(file, SLOT_AT.watched);
  encodeEvidence(traced).copy(file, SLOT_AT.traced);
  return file;
}

describe('the file of running work', () => {
  it('names any key', () => {
    for (const key of ['', '\0\xff', 'k'.repeat(65_536)]) {
      const evidence = { work: key as Key, isOutOfMemory: true };
      expect(evidenceIn(fileOf(evidence, COMMAND))).to.deep.equal(evidence);
    }
  });

  it('prefers the trace to a mere suspicion', () => {
    expect(evidenceIn(fileOf({ work: 1, isOutOfMemory: false }, COMMAND))).to.deep.equal(COMMAND);
    expect(evidenceIn(fileOf(COMMAND, NONE))).to.deep.equal(COMMAND);
  });

  it('names nothing if it is empty, cleared, zeroed or torn', () => {
    const torn = Buffer.concat([
      encodeHeader(1),
      encodeEvidence({ work: 'key' as Key, isOutOfMemory: true }),
    ]);
    expect(evidenceIn(torn)?.work).to.equal('key');
    const files = [
      Buffer.alloc(0),
      fileOf(NONE, NONE),
      Buffer.alloc(100),
      torn.subarray(0, -1),
      Buffer.from(torn).fill(7, SLOT_AT.watched + 11),
    ];
    expect(files.map(evidenceIn)).to.deep.equal(files.map(() => undefined));
  });
});
