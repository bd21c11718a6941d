/** What a slave learns from the files of its last process (B6). */
import { mkdtempSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { Key } from '../../../src/common/ids.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { NO_CRASHES } from '../../../src/slave/quarantine/crash-record.ts';
import { CrashFiles } from '../../../src/slave/quarantine/io/crash-files.ts';

const DOCUMENT = 'd:1' as Key;
const log = createLog({ format: 'text', level: 'warn', write: (line) => expect.fail(line) });

describe('the files of a process that has crashed', () => {
  let dir: string;
  let crashed: CrashFiles;
  const readWith = (memoryBytes: number) => new CrashFiles(dir, memoryBytes, log).read();

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-crash-files-'));
    crashed = new CrashFiles(dir, 1_000, log);
  });

  afterEach(async () => {
    await crashed.close();
    rmSync(dir, { recursive: true });
  });

  it('name its work, unless the next process has more memory', () => {
    crashed.open();
    crashed.trace(DOCUMENT);
    const works = [500, 1_050, 2_000].map((bytes) => readWith(bytes).crash?.evidence?.work);
    expect(works).to.deep.equal([DOCUMENT, DOCUMENT, undefined]);
  });

  it('keep its suspect and its documents, unless the next process has more memory', () => {
    const record = {
      ...NO_CRASHES,
      crashes: 2,
      suspect: { work: DOCUMENT, deaths: 2 },
      documents: ['d:2' as Key],
    };
    crashed.keep(record);
    expect(readWith(1_000).record).to.deep.include(record);
    expect(readWith(2_000).record).to.deep.include({ crashes: 2, suspect: undefined, documents: [] });
  });

  it('tell when it last noted work', () => {
    crashed.open();
    utimesSync(join(dir, 'running'), 5, 5);
    expect(readWith(1_000).crash?.at).to.equal(5_000);
  });
});
