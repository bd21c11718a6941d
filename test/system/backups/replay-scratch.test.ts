/** The temporary store of an archive's replay, on a real disk. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { withScratch } from '../../../src/archive/io/scratch.ts';
import { SmallDisk } from '../../support/processes/small-disk.ts';

describe('the temporary store of a replay', () => {
  let dir: string;

  before(() => void (dir = mkdtempSync(join(tmpdir(), 'piazza-scratch-'))));
  after(() => rmSync(dir, { recursive: true }));

  it('is refused on a disk that is full from the start', async function () {
    const disk = SmallDisk.mount(join(dir, 'disk'), 2) ?? this.skip();
    try {
      disk.fill();
      const outcome = await withScratch(disk.dir, async () => 'opened').catch(({ message }) => message);
      expect(outcome).to.match(/cannot hold the data \(no space is left.*give another --dir/);
    } finally {
      disk.unmount();
    }
  });
});
