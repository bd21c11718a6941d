/**
 * Both ways to install Piazza, each in an empty folder: a package that `npm pack` has made, and the address of a git
 * repository, from which npm builds the package itself. The repository is this one, as it was committed. That
 * second build takes long, so it is only tried with TEST_EVERY_CASE=1, as for a release.
 */
import { execFile, spawn } from 'node:child_process';
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';

import { expect } from 'chai';

import packageLock from '../../../../package-lock.json' with { type: 'json' };
import { freePort } from '../../../support/processes/free-port.ts';
import { PATIENT } from '../../../support/processes/patient.ts';
import { PATIENCE_MS, until } from '../../../support/processes/program.ts';
import { guardGroup } from '../../../support/processes/session.ts';
import { hasTool, toolOutput } from '../../../support/processes/tools.ts';
import { COMPUTING_OPTIONS } from '../../../support/v8-options.ts';

const run = promisify(execFile);

/** What a user would write. */
const PROGRAM = `
import { PiazzaClient, type PutOptions } from 'piazza';
const options: PutOptions = { ttlSeconds: 600 };
const piazza = await PiazzaClient.connect({ addresses: [String(process.argv[2])] });
const done: 'inserted' | 'updated' = await piazza.put('colour', 'ochre', options);
console.log(done);
await piazza.close();
`;

/** Makes a server use a regular expression and a stemmer. */
const LAZY_PROGRAM = `
require('piazza/testing').startPiazza().then(async (piazza) => {
  const client = new (require(process.argv[2]).Redis)(piazza.url, { protocol: 2 });
  await client.call('FT.CREATE', 'index', 'SCHEMA', 'text', 'TEXT');
  await client.hset('hash', 'text', 'running');
  await client.call('JSON.SET', 'json', '$', '["running","still"]');
  const [count] = await client.call('FT.SEARCH', 'index', 'runs');
  console.log(await client.call('JSON.GET', 'json', '$[?(@ =~ "^r.n+")]'), String(count));
  client.disconnect();
  await piazza.stop();
});
`;

/** The test suite of an application, in TypeScript. Both of its clients must go on after every failover. */
const suiteWith = (imports: string): string => `
${imports}
import { test } from 'node:test';

test('counts', async (context) => {
  const piazza = await startPiazza({ machines: 3 });
  const client = new Redis(piazza.url);
  const other = await createClient({ url: piazza.url }).on('error', () => undefined).connect();
  context.after(() => {
    client.disconnect();
    other.destroy();
    return piazza.stop();
  });
  let losses = 0;
  client.on('close', () => (losses += 1)).on('error', () => undefined);
  for (const round of [1, 2]) {
    await client.incr('count');
    await piazza.killMaster();
    const seen = [await client.get('count'), await other.get('count'), losses].join();
    if (seen !== [round, round, round].join()) throw new Error(seen);
  }
});
`;

/** One suite is an ES module. The other is CommonJS and may not load such a module, as in Jest. */
async function expectTwoSuitesAtOnce(home: string): Promise<void> {
  const clients = `const { Redis } = require(process.env.CLIENTS + '/ioredis');
const { createClient } = require(process.env.CLIENTS + '/redis');`;
  const start = `import { startPiazza } from 'piazza/testing';`;
  const ownRequire = `const require = (await import('node:module')).createRequire(import.meta.url);`;
  writeFileSync(join(home, 'one.mts'), suiteWith([start, ownRequire, clients].join('\n')));
  writeFileSync(join(home, 'two.cts'), suiteWith([start, clients].join('\n')));
  // With node16, CommonJS cannot use the types of an ES module either.
  await compile(home, '--module', 'node16', '--skipLibCheck', 'one.mts', 'two.cts');
  const temporary = join(home, 'tmp');
  mkdirSync(temporary);
  const env = { ...process.env, TMPDIR: temporary, CLIENTS: resolve('node_modules') };
  const suites = ['one.mjs', 'two.cjs'].map((file) =>
    run(process.execPath, ['--no-experimental-require-module', '--test-reporter=tap', file], {
      cwd: home,
      env,
    }).catch((failure: { stdout: string; stderr: string }) => ({ stdout: failure.stdout + failure.stderr })),
  );
  for (const { stdout } of await Promise.all(suites)) expect(stdout, stdout).to.include('# pass 1\n# fail 0');
  expect(readdirSync(temporary)).to.deep.equal([]);
}

const TYPES = ['--strict', '--module', 'nodenext', '--target', 'es2023', '--types', 'node'];

/** TypeScript 7 writes the declarations, and users who have version 6 must be able to read them. */
async function compile(cwd: string, ...args: readonly string[]): Promise<void> {
  const compiler = resolve('node_modules/typescript-6/bin/tsc');
  const tsc = [compiler, ...TYPES, '--typeRoots', resolve('node_modules/@types')];
  await run(process.execPath, [...COMPUTING_OPTIONS, ...tsc, ...args], { cwd });
}

const DEBIAN_CONF = '/etc/redis/redis.conf';

function hasDebianRedis(): boolean {
  try {
    accessSync(DEBIAN_CONF, constants.R_OK);
    return hasTool('redis-cli');
  } catch {
    return false;
  }
}

/** The file makes it a daemon, so the command returns when it is ready. */
async function expectStartWithDebianConf(home: string): Promise<void> {
  const [pidfile, logfile] = [join(home, 'redis.pid'), join(home, 'redis.log')];
  const places = ['--port', '0', '--dir', join(home, 'data'), '--pidfile', pidfile, '--logfile', logfile];
  const { stdout } = await run(join(home, 'node_modules/.bin/piazza-server'), [DEBIAN_CONF, ...places]);
  const [, port = ''] = /^ready port=(\d+)/.exec(stdout) ?? [];
  try {
    expect(await toolOutput('redis-cli', ['-p', port, 'incr', 'visits'])).to.equal('1\n');
    expect(readFileSync(logfile, 'utf8')).to.include('Piazza ');
  } finally {
    process.kill(Number(readFileSync(pidfile, 'utf8')), 'SIGTERM');
    await until('stopped', () => !existsSync(pidfile));
  }
}

interface Listed {
  readonly version?: string;
  readonly dependencies?: Readonly<Record<string, Listed>>;
}

/** The direct dependencies, as `name@version`. */
const versionsIn = ({ dependencies = {} }: Listed = {}): readonly string[] =>
  Object.entries(dependencies).map(([name, { version = '' }]) => `${name}@${version}`);

/** All that the lock file names, in the same form. */
const testedVersions = Object.entries(packageLock.packages).map(
  ([place, { version }]) => `${place.split('node_modules/').at(-1) ?? ''}@${version}`,
);

describe('a package that is installed', () => {
  let dir: string;

  before(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-installing-'));
  });

  after(() => {
    rmSync(dir, { recursive: true, force: true });
  });

  // What `npm ci` has left in npm's cache is enough.
  const npm = (cwd: string, ...args: readonly string[]) =>
    run('npm', [...args, '--prefer-offline', '--no-audit', '--no-fund'], { cwd });

  const packed = async (): Promise<string> => {
    // As it was built for the tests, since they run from there.
    const { stdout } = await run('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', dir]);
    return join(dir, stdout.trim());
  };

  const origins = new Map([['npm-pack', packed]]);
  if (process.env['TEST_EVERY_CASE'] === '1')
    origins.set('git', () => Promise.resolve(`git+file://${process.cwd()}`));

  for (const [way, origin] of origins) {
    it(`has the versions that were tested, and works: ${way}`, async () => {
      const home = join(dir, way);
      mkdirSync(home);
      await npm(home, 'install', await origin());

      const { stdout: list } = await npm(home, 'ls', '--all', '--json');
      const versions = versionsIn((JSON.parse(list) as Listed).dependencies?.['piazza']);
      expect(versions.join()).to.include('lmdb@');
      expect(testedVersions).to.include.members(versions);
      const licenses = readFileSync(join(home, 'node_modules/piazza/dist/THIRD-PARTY-LICENSES.txt'), 'utf8');
      const bundled = [...licenses.matchAll(/^={80}\n(\S+) (\S+)/gm)].map((head) => head.slice(1).join('@'));
      expect(bundled.join()).to.include('yargs@').and.include('prom-client@').and.include('preact@');
      expect(testedVersions).to.include.members(bundled);

      writeFileSync(join(home, 'use.mts'), PROGRAM);
      // The package's declarations are checked, but not those that come with TypeScript.
      await compile(home, '--skipDefaultLibCheck', 'use.mts');

      const address = `127.0.0.1:${await freePort()}`;
      const server = spawn(
        'npx',
        ['coordination-server', '--with-slaves', '3', '--port', address.split(':')[1] ?? '', ...PATIENT],
        { cwd: home, detached: true, stdio: ['ignore', 'ignore', 'pipe'] },
      );
      guardGroup(server);
      try {
        let said = '';
        server.stderr.on('data', (part: Buffer) => (said += part.toString()));
        const withinMs = 2 * PATIENCE_MS;
        await until('healthy', () => said.includes('the cluster is healthy'), { withinMs, now: () => said });
        const { stdout: done } = await run(process.execPath, ['use.mjs', address], { cwd: home });
        expect(done).to.equal('inserted\n');
        const get = ['piazza-client', '--connect', address, 'get', 'colour'];
        expect((await run('npx', get, { cwd: home })).stdout).to.equal('ochre');
      } finally {
        process.kill(-(server.pid ?? 0), 'SIGTERM');
      }
    });

    // In the folder of the test before.
    (hasDebianRedis() ? it : it.skip)(`starts with the redis.conf of Debian: ${way}`, () =>
      expectStartWithDebianConf(join(dir, way)),
    );
  }

  it('loads packages on demand', async () => {
    const cwd = join(dir, 'npm-pack');
    writeFileSync(join(cwd, 'lazy.cjs'), LAZY_PROGRAM);
    const { stdout } = await run(process.execPath, ['lazy.cjs', resolve('node_modules/ioredis')], { cwd });
    expect(stdout).to.equal('["running"] 1\n');
  });

  it('starts clusters for two test suites at once', () => expectTwoSuitesAtOnce(join(dir, 'npm-pack')));
});
