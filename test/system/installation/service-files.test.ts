/** The service files in deploy/systemd: the programs take their options, and systemd takes the files. */
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';

import { expect } from 'chai';

import { readCommandLine } from '../../../src/common/config/io/command-line.ts';
import { stopMsOf } from '../../../src/common/config/slave-settings.ts';
import { readServerCommandLine } from '../../../src/server/config/io/command-line.ts';
import { programFile } from '../../support/processes/program.ts';
import { hasTool, runTool } from '../../support/processes/tools.ts';
import { type UnitFile, unitFiles, valuesOf } from '../../support/unit-files.ts';

interface ServiceFile extends UnitFile {
  readonly program: string;
  readonly args: readonly string[];
}

/** A stop takes so much longer than the hand-over in it. */
const REST_OF_STOP_S = 8;

const serverOf = (program: string) =>
  (['piazza-server', 'slave-server'] as const).find((name) => program.endsWith(name)) ??
  'coordination-server';

/** Throws if the program would not start with these arguments. The file of Redis need not be there. */
function configOf({ program, args }: ServiceFile): object {
  const server = serverOf(program);
  const outcome =
    server === 'piazza-server' ? readServerCommandLine(args.slice(1), {}) : readCommandLine(server, args, {});
  if (outcome.kind === 'setup') return outcome.setup.config;
  if (outcome.kind !== 'config') throw new Error(JSON.stringify(outcome));
  return outcome.config;
}

const presentFor = (program: string): string => resolve(programFile(basename(program)));

const files = unitFiles.map((file): ServiceFile => {
  const [path = '', ...args] = valuesOf(file, 'ExecStart')[0]?.split(' ') ?? [];
  // The name of the machine, which systemd puts there.
  return { ...file, program: path, args: args.map((arg) => arg.replace('%H', 'machine-1')) };
});

const servers = files.filter(({ program }) => program.endsWith('-server'));

describe('service files in deploy/systemd', () => {
  it('are there for all servers, for a backup each night, and for the archive', () => {
    const programs = files.map(({ program }) => program.replace('/usr/local/bin/', ''));
    expect(programs).to.have.members([
      'piazza-server',
      'coordination-server',
      'slave-server',
      'piazza-client',
      'piazza-archive',
      '',
    ]);
  });

  it('give a new cluster a password, without which it would turn away the clients of other machines', () => {
    const [coordination] = servers.filter(({ program }) => serverOf(program) === 'coordination-server');
    expect(coordination?.args).to.include('--password-file');
  });

  it("start piazza-server only if Debian's Redis is masked, and never stop it for that Redis", async () => {
    const [file] = servers.filter(({ name }) => name === 'piazza-server.service');
    expect(valuesOf(file, 'Conflicts')).to.deep.equal([]);
    const dir = mkdtempSync(join(tmpdir(), 'piazza-service-'));
    const check = () =>
      runTool('sh', ['-c', valuesOf(file, 'ExecStartPre')[0].replace('/etc/systemd/system', dir)]);
    try {
      const { status, err } = await check();
      expect([status, err.includes('systemctl mask redis-server')]).to.deep.equal([1, true]);
      symlinkSync('/dev/null', join(dir, 'redis-server.service'));
      expect(await check()).to.include({ status: 0 });
    } finally {
      rmSync(dir, { recursive: true, force: true });
    }
  });

  for (const file of servers) {
    const { name } = file;

    it(`give options that there are: ${name}`, () => {
      expect(configOf(file)).to.have.property('dir');
    });

    it(`give time enough for a stop: ${name}`, () => {
      const config = configOf(file);
      const stopMs = serverOf(file.program) === 'coordination-server' ? 0 : stopMsOf(config);
      const [limit] = valuesOf(file, 'TimeoutStopSec');
      expect(limit === 'infinity' ? Infinity : Number(limit)).to.be.at.least(stopMs / 1_000 + REST_OF_STOP_S);
    });
  }

  // Where there is no systemd, nobody is to install one for this.
  for (const { name, text, program } of hasTool('systemd-analyze') ? files : []) {
    it(`are what systemd accepts: ${name}`, async () => {
      const dir = mkdtempSync(join(tmpdir(), 'piazza-service-'));
      try {
        const file = join(dir, name);
        // It wants the program to be there.
        writeFileSync(file, program === '' ? text : text.replaceAll(program, presentFor(program)));
        // A timer also wants its service, and looks for it beside itself.
        if (name.endsWith('.timer'))
          writeFileSync(file.replace(/timer$/, 'service'), `[Service]\nExecStart=${process.execPath}\n`);
        const { out, err } = await runTool('systemd-analyze', ['verify', file]);
        // It looks at others as well, on which this one depends.
        const complaints = `${out}${err}`.split('\n').filter((line) => line.includes(name));
        expect(complaints).to.deep.equal([]);
      } finally {
        rmSync(dir, { recursive: true, force: true });
      }
    });
  }
});
