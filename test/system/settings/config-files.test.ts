/** The files of a configuration, as people have them and as Redis and Valkey ship them. No server of ours is started. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { expect } from 'chai';

import { readServerCommandLine } from '../../../src/server/config/io/command-line.ts';
import type { Setup } from '../../../src/server/config/setup.ts';
import { describeWith, redis8, startServer, valkey9 } from '../../support/processes/real-redis.ts';
import { hasTool, toolOutput } from '../../support/processes/tools.ts';

function setupOf(...argv: readonly string[]): Setup {
  const outcome = readServerCommandLine(argv, {});
  if (outcome.kind !== 'setup') throw new Error(JSON.stringify(outcome));
  return outcome.setup;
}

function complaintsOf(...argv: readonly string[]): readonly string[] {
  const outcome = readServerCommandLine(argv, {});
  return outcome.kind === 'complaints' ? outcome.complaints : [];
}

describe('the files of a configuration', () => {
  let dir: string;
  before(() => (dir = mkdtempSync(join(tmpdir(), 'piazza-config-'))));
  after(() => rmSync(dir, { recursive: true, force: true }));

  function saved(name: string, content: string | Buffer): string {
    const file = join(dir, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
    return file;
  }

  it('say the same however they were saved', () => {
    const text = 'port 7777\n# größe\nrequirepass "süß"\nlogfile /tmp/ü.log\n';
    const windows = `\ufeff${text.replaceAll('\n', '\r\n')}`;
    const expected = setupOf(saved('plain.conf', text));
    expect(expected.config).to.include({ port: 7777, logFile: '/tmp/ü.log' });
    const utf16 = (): Buffer => Buffer.from(windows, 'utf16le');
    const edges = [
      text.replaceAll('\n', ' \t\n  '),
      text.trimEnd(),
      text.replaceAll('\n', '\r'),
      `${windows}${windows}\x1a`,
    ];
    for (const form of [windows, utf16(), utf16().swap16(), ...edges])
      expect(setupOf(saved('other.conf', form))).to.deep.equal(expected);
  });

  it('include others in the order of their names, from dir, and without hidden ones', () => {
    saved('conf.d/b.conf', 'port 2');
    saved('conf.d/a.conf', 'port 1\ntimeout 1\ndatabases 1');
    saved('conf.d/.c.conf', 'nonsense');
    const file = saved('main.conf', `dir ${dir}\ninclude conf.d/*.conf\ninclude none.d/*.conf\ndatabases 3`);
    const { config, redis } = setupOf(file);
    expect([config.port, redis.timeout, config.databases]).to.deep.equal([2, '1', 3]);
  });

  it('name the file and the line of an include that fails', () => {
    const inner = saved('inner.conf', `\ninclude ${dir}/outer.conf\ninclude ${dir}/none.conf`);
    const outer = saved('outer.conf', `include ${inner}`);
    expect(complaintsOf(outer)).to.deep.equal([
      `${inner}:2: include: ${outer}: includes itself`,
      `${inner}:3: include: ${dir}/none.conf: there is no such file`,
    ]);
  });

  it('are bounded in number and in size', () => {
    for (let depth = 0; depth < 40; depth += 1)
      saved(`${depth}.conf`, `include ${dir}/${depth + 1}.conf\n`.repeat(2));
    saved('40.conf', '');
    expect(complaintsOf(join(dir, '0.conf')).join()).to.match(/more than 256 files are included$/);
    expect(complaintsOf('/dev/zero')).to.deep.equal(['/dev/zero: too large for a configuration']);
  });

  const debian = { name: 'Redis', program: hasTool('redis-server') ? 'redis-server' : undefined };
  for (const server of [debian, redis8(), valkey9()])
    describeWith(server, `of ${server.name}`, (program) => {
      it('have no directive that is unknown here, not even in the file that it ships', async () => {
        const redis = await startServer(program);
        try {
          const all = await toolOutput('redis-cli', ['-p', `${redis.port}`, 'config', 'get', '*']);
          const names = all.split('\n').filter((name, at) => at % 2 === 0 && name !== '');
          expect(names).to.have.length.above(180);
          const complaints = complaintsOf(...names.flatMap((name) => [`--${name}`, '1']));
          expect(complaints.filter((text) => text.startsWith('unknown'))).to.deep.equal([]);
        } finally {
          redis.stop();
        }
        const shipped = join(dirname(program), '../etc/redis.conf');
        if (existsSync(shipped))
          expect(setupOf(shipped).config).to.include({ port: 6379, bind: '127.0.0.1 -::1' });
      });
    });
});
