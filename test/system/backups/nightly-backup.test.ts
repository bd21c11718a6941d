/** The backup each night, as deploy/systemd has it: a shell runs the lines of the service. */
import { mkdtempSync, readdirSync, rmSync, statfsSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { expect } from 'chai';

import { HOST } from '../../support/processes/cluster-processes.ts';
import { programFile } from '../../support/processes/program.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';
import { runTool, type ToolEnd } from '../../support/processes/tools.ts';
import { unitFiles, valuesOf } from '../../support/unit-files.ts';

const KEPT = 14;

const earlier = Array.from({ length: 20 }, (_, index) => `2020-01-${index + 10}.rdb`);

/** As systemd would run them: one after the other, until one fails. */
const lines = unitFiles
  .filter(({ name }) => name === 'piazza-backup.service')
  .flatMap((file) => [...valuesOf(file, 'ExecStartPre'), ...valuesOf(file, 'ExecStart')])
  .map((line) => line.replaceAll('$$', () => '$').replaceAll('%%', '%'));

describe('the backup each night', () => {
  let dir: string;

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-nights-'));
    for (const name of earlier) writeFileSync(join(dir, name), '');
  });

  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  /** `accident`: what a shell does after the backup, before it is checked. */
  async function night(accident = 'true'): Promise<ToolEnd> {
    const { ports } = await sharedCluster();
    const client = `'${process.execPath}' '${resolve(programFile('piazza-client'))}'`;
    const [makeRoom, backup, ...rest] = lines.map((line) =>
      line.replace('/usr/local/bin/piazza-client', () => client),
    );
    const script = [
      `cd '${dir}'`,
      `export PIAZZA_CONNECT=${HOST}:${ports.port}`,
      makeRoom,
      backup,
      accident,
      ...rest,
    ];
    return runTool('sh', ['-e', '-c', script.join('\n')]);
  }

  it('keeps the newest ones', async () => {
    const end = await night();
    expect(end.status, end.err).to.equal(0);
    const [today = '', ...others] = readdirSync(dir).sort().reverse();
    expect(today).to.match(/^20\d\d-\d\d-\d\dT\d{6}Z\.rdb$/);
    expect(others.reverse()).to.deep.equal(earlier.slice(1 - KEPT));
  });

  it('removes the oldest ones while the next would not fit, but never the newest', async () => {
    const { bavail, bsize } = statfsSync(dir);
    // A sparse file.
    truncateSync(join(dir, earlier.at(-1)), bavail * bsize);
    expect(await night()).to.include({ status: 0 });
    expect(readdirSync(dir)).to.have.length(2).and.include(earlier.at(-1));
  });

  it('removes none when the new one is not whole', async () => {
    const end = await night('echo nothing > new.rdb');
    expect(end.status).to.equal(1);
    expect(end.err).to.contain('new.rdb is a text file, not a Redis dump');
    expect(readdirSync(dir)).to.include.members(earlier);
  });
});
