/** The time of a server's last contact with a leader, and its file. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { instant } from '../../../src/common/time.ts';
import { LastContact } from '../../../src/coordination/io/last-contact.ts';

const WALL_MS = 1_800_000_000_000;

describe('the last contact with a leader', () => {
  let dir: string;
  let warnings: string[];
  let isVoter: boolean;

  function started(...contacts: readonly number[]): LastContact {
    const log = { warn: (text: string) => void warnings.push(text) };
    const last = new LastContact({
      file: join(dir, 'last-contact'),
      confirmMs: 2_000,
      isVoter: () => isVoter,
      log,
    });
    for (const at of contacts) last.note(instant(at), WALL_MS + at);
    return last;
  }

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-contact-'));
    warnings = [];
    isVoter = true;
  });

  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  it('is unknown until a second one confirms it', () => {
    expect([started().at, started(0, 1_999).at, warnings]).to.deep.equal([undefined, undefined, []]);
  });

  it('is the one before a pause if only old messages come after it, also after a restart', async () => {
    const last = started(500, 900, 3_600_000, 3_600_001);
    await last.written;
    expect([last.at, started().at]).to.deep.equal([WALL_MS + 500, WALL_MS + 500]);
  });

  it('is unknown at a server without a metadata log, whose contacts do not count later either', () => {
    isVoter = false;
    const last = started(0, 2_000, 4_000);
    expect(last.at).to.equal(undefined);
    isVoter = true;
    expect(last.at).to.equal(undefined);
  });

  it('is unknown if the file is damaged', () => {
    for (const text of ['', '0001800', '\0'.repeat(16)]) {
      writeFileSync(join(dir, 'last-contact'), text);
      expect(started().at).to.equal(undefined);
    }
  });

  it('is still known if it cannot be written, with one warning', async () => {
    const last = started(0);
    rmSync(dir, { recursive: true });
    for (const at of [2_000, 4_000]) {
      last.note(instant(at), WALL_MS + at);
      await last.written;
    }
    expect([last.at, warnings.length]).to.deep.equal([WALL_MS + 2_000, 1]);
  });
});
