/**
 * The house rules that a linter cannot see, each as a test with a reason.
 * A rule that nobody checks is a wish.
 */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';

import { expect } from 'chai';

import packageJson from '../package.json' with { type: 'json' };
import { uncertainCauses } from '../src/common/fault.ts';
import { pages } from './tools/pages.ts';
import {
  cycleIn,
  filesBelow,
  importsOf,
  packagesOf,
  reachedFrom,
  reachesOf,
  textOf,
} from './support/source-tree.ts';

const sources = [...filesBelow('src', '.ts'), ...filesBelow('src', '.tsx')];
const tests = filesBelow('test', '.ts');
const code = [...sources, ...tests];

/** The names that the heads of the files in this folder show for a task. */
const namesFor = (task: string, folder: string): readonly string[] =>
  filesBelow(folder, '.ts').flatMap((file) =>
    [...textOf(file).matchAll(new RegExp(`^ \\* *npm run ${task} -- ([a-z][a-z-]*)`, 'gm'))].map(
      ([, name = '']) => name,
    ),
  );

const known: ReadonlySet<string> = new Set(code);

const prose = [
  ...readdirSync('.').filter((name) => name.endsWith('.md')),
  ...['docs', 'src', 'test'].flatMap((folder) => filesBelow(folder, '.md')),
];

const roles = [
  'server',
  'coordination',
  'slave',
  'client',
  'cli',
  'transfer',
  'archive',
  'dashboard',
  'testing',
] as const;

const programs = Object.values(packageJson.bin).map((path) =>
  path.replace(/^dist(.*)\.js$/, 'src$1.ts').replace('src/client/', 'src/cli/'),
);

/** Where the programs, the library and the two pages begin. */
const doors = [
  ...programs,
  'src/client/index.ts',
  'src/testing/io/start.ts',
  'src/dashboard/io/main.tsx',
  'src/dashboard/lab/io/main.tsx',
];

/** The machine in the middle of each role: its shells hold it, its leaves do not know it. */
const trunks = ['src/coordination/coordinator.ts', 'src/slave/slave.ts', 'src/client/session.ts'];

const isMain = (file: string): boolean => /\/main\.tsx?$/.test(file);
const isShell = (file: string): boolean =>
  isMain(file) || /\/io\/|\.tsx$|^src\/(cli|transfer)\//.test(file) || file === 'src/client/client.ts';

/** Transfers use the client's library, and the command line uses both. */
const isOfTransfers = (from: string, to: string): boolean =>
  (from.startsWith('src/transfer/') && to.startsWith('src/client/')) ||
  (from.startsWith('src/cli/') && /^src\/(client|transfer)\//.test(to));

/** The archiver replays with the slave's code, and reaches the cluster as the command line does. */
const isOfArchive = (from: string, to: string): boolean =>
  from.startsWith('src/archive/') && /^src\/(slave|client|transfer|cli)\//.test(to);

/** What a file imports of what is there; a path that leads nowhere has a test of its own. */
const ours = (file: string): readonly string[] => importsOf(file).filter((to) => known.has(to));

/** Every import between two files of src, as `importer → imported`, that breaks a rule. */
const importsThat = (breaks: (from: string, to: string) => boolean): readonly string[] =>
  sources.flatMap((from) =>
    importsOf(from)
      .filter((to) => breaks(from, to))
      .map((to) => `${from} → ${to}`),
  );

/** Lines of files that match, as `file:line: text`, so that a failure can be clicked. */
const linesThat = (files: readonly string[], matches: (line: string) => boolean): readonly string[] =>
  files.flatMap((file) =>
    textOf(file)
      .split('\n')
      .flatMap((line, index) => (matches(line) ? [`${file}:${index + 1}: ${line.trim()}`] : [])),
  );

/** What a link can name in a page: its headings, as GitHub writes them. */
const anchorsOf = (page: string): readonly string[] =>
  [...textOf(page).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\w\- ]/g, '')
      .replaceAll(' ', '-'),
  );

describe('the house', () => {
  describe('imports', () => {
    // Two rooms that each need the other first cannot be read, tested or changed alone.
    it('go round in no cycle', () => {
      expect(cycleIn(sources, ours).join(' → ')).to.equal('');
    });

    // A wrong path would otherwise be found only by whoever runs that file.
    it('lead to files that exist', () => {
      const lost = code.flatMap((from) =>
        importsOf(from)
          .filter((to) => !known.has(to) && !existsSync(to))
          .map((to) => `${from} → ${to}`),
      );
      expect(lost).to.deep.equal([]);
    });

    // What two roles share is a promise to the bit; it has one room, where both can see it. Only `piazza-server` runs several.
    it('never join two roles', () => {
      const roleOf = (file: string): string | undefined => file.split('/')[1];
      const roomsOf = (from: string, to: string): boolean =>
        roles.some((role) => role === roleOf(to)) && ![roleOf(to), 'server'].includes(roleOf(from));
      expect(
        importsThat((from, to) => roomsOf(from, to) && !isOfTransfers(from, to) && !isOfArchive(from, to)),
      ).to.deep.equal([]);
    });

    // A server calls a transfer as a function, and not by the arguments of a command.
    it('never lead to the command line except from the archiver', () => {
      const isOutside = (file: string): boolean => !/^src\/(cli|archive)\//.test(file);
      expect(importsThat((from, to) => isOutside(from) && to.startsWith('src/cli/'))).to.deep.equal([]);
    });

    // The same machine runs in production and in the simulator only if it cannot reach the world.
    it('never lead from a pure room to a shell', () => {
      const isIndex = (file: string): boolean => file === 'src/client/index.ts';
      // Transfers have no folders `io`, so their files are judged by what they use.
      const isWorldly = (file: string): boolean =>
        file.startsWith('src/transfer/') ? /\b(Promise|async|node:)/.test(textOf(file)) : isShell(file);
      const reachesWorld = (to: string): boolean =>
        isShell(to) && [...reachedFrom([to], ours)].some(isWorldly);
      expect(importsThat((from, to) => !isShell(from) && !isIndex(from) && reachesWorld(to))).to.deep.equal(
        [],
      );
    });

    // The gateway serves clients, other machines plan or store: only a server that starts both knows the two.
    it('never lead from a machine to the gateway', () => {
      const isGateway = (file: string): boolean => file.startsWith('src/gateway/');
      expect(
        importsThat((from, to) => isGateway(to) && !isGateway(from) && !from.includes('/io/')),
      ).to.deep.equal([]);
    });

    // A program is the end of the line: what others need from it belongs into a room of its own.
    it('never lead to a program', () => {
      expect(importsThat((_from, to) => isMain(to))).to.deep.equal([]);
    });

    // main → io → trunks → leaves: a leaf that knows its trunk cannot be read, or tried, without it.
    it('never lead from a leaf to its trunk', () => {
      const isLeaf = (file: string): boolean => !isShell(file) && file !== 'src/client/index.ts';
      expect(importsThat((from, to) => trunks.includes(to) && isLeaf(from))).to.deep.equal([]);
    });

    // Everything may state a claim, so the room of claims can need nothing.
    it('end at invariant.ts', () => {
      expect(importsOf('src/common/invariant.ts')).to.deep.equal([]);
    });

    // The language of scripts can be tried, fuzzed and replaced alone, as long as it knows only what a reply is.
    it('never lead from the language of scripts to what runs them', () => {
      const isLanguage = (file: string): boolean => file.startsWith('src/redis/lua/');
      const known = [
        'src/common/reply.ts',
        'src/common/invariant.ts',
        'src/common/libc/numbers.ts',
        'src/common/libc/power.ts',
        'src/common/memory/drawing.ts',
        'src/common/memory/meter.ts',
        'src/common/progress.ts',
        'src/common/redis-version.ts',
        'src/common/util/add-to.ts',
        'src/common/util/hash.ts',
        'src/common/util/sha1.ts',
        'src/common/util/short-copy.ts',
      ];
      expect(
        importsThat((from, to) => isLanguage(from) && !isLanguage(to) && !known.includes(to)),
      ).to.deep.equal([]);
    });

    // What is tested must be what is shipped.
    it('never lead from src to a test', () => {
      expect(importsThat((_from, to) => !to.startsWith('src/'))).to.deep.equal([]);
    });

    // Programs copy what they import from a shared chunk (build/chunks.ts), and would miss a later assignment.
    it('never name a variable that can be assigned', () => {
      const listsVariable = (file: string): boolean =>
        [...textOf(file).matchAll(/^let (\w+)/gm)].some(([, name = '']) =>
          new RegExp(`^export \\{[^}]*\\b${name}\\b`, 'm').test(textOf(file)),
        );
      expect(linesThat(sources, (line) => /^export (let|var) /.test(line))).to.deep.equal([]);
      expect(sources.filter(listsVariable)).to.deep.equal([]);
    });

    // The tree keeps duplicates, throws when empty and stops on a truthy return: two files know how to live with it.
    it('reach the red-black tree through two files only', () => {
      const users = sources.filter((file) => packagesOf(file).includes('functional-red-black-tree'));
      expect(['src/coordination/placement/ring.ts', 'src/storage/memory/memory-store.ts']).to.include.members(
        users,
      );
    });

    // Two threads must not open the same store, and the heartbeats must start at once.
    it("keep the storage library out of a slave's workers", () => {
      const workers = sources.filter(
        (file) =>
          file.startsWith('src/slave/') && /\bparentPort\b[^;]*from 'node:worker_threads'/.test(textOf(file)),
      );
      const heavy = workers.filter((worker) =>
        [...reachedFrom([worker], ours)].some((file) => packagesOf(file).includes('lmdb')),
      );
      expect(heavy).to.deep.equal([]);
    });
  });

  describe('files', () => {
    // Who opens a file wants to know whether it is the right one. A command of the CLI says it in its `describe`.
    it('say at the top what they are for', () => {
      const silent = sources
        .filter((file) => !file.startsWith('src/cli/commands/'))
        .filter((file) => !/^(#!.*\n)?\/\*\*\s*(\*\s)?\s*\S.{15}/.test(textOf(file)));
      expect(silent).to.deep.equal([]);
    });

    // What no program reaches is not checked by use, only read by people.
    it('are each reached by a program or the library', () => {
      const reached = reachedFrom(doors, (file) => reachesOf(file, known));
      expect(sources.filter((file) => !reached.has(file))).to.deep.equal([]);
    });

    // One way to write a name, so that nobody has to remember which.
    it('are nouns in kebab-case', () => {
      const kebab = /^[a-z0-9]+(-[a-z0-9]+)*$/;
      const odd = code.filter((file) =>
        file.split('/').some((part) => !kebab.test(part.replace(/(\.test)?\.tsx?$/, ''))),
      );
      expect(odd).to.deep.equal([]);
    });

    // oxlint takes such a file for a minified one, and skips it without a word.
    it('have no name that ends in "min"', () => {
      const linted = [...code, ...filesBelow('build', '.ts')];
      expect(linted.filter((file) => /[-_.]min\.[^/]*$/.test(file))).to.deep.equal([]);
    });

    // The test of a file is found without searching: the same path, the other root. Its laws may have a file of their own.
    it('have their tests at the same path', () => {
      const lost = tests
        .map((file) => file.replace('test/deep/', 'test/'))
        .filter(
          (file) =>
            file.endsWith('.test.ts') &&
            ['common', 'storage', 'status', 'redis', 'gateway', ...roles].includes(file.split('/')[1] ?? ''),
        )
        .filter((file) => {
          const twin = file.replace(/^test/, 'src').replace(/(-laws?)?\.test\.ts$/, '');
          return !known.has(`${twin}.ts`) && !existsSync(twin);
        });
      expect(lost).to.deep.equal([]);
    });

    // What a replica may do follows from its role, so every change of it is persisted, and stands in one file.
    it('leave the role of a replica to its hard states', () => {
      const others = sources.filter((file) => file !== 'src/slave/replication/hard-state.ts');
      expect(linesThat(others, (line) => /\.role = /.test(line))).to.deep.equal([]);
    });

    // The compiler sees to it that strings are charged, as long as no other file claims so.
    it('make the strings and tables of scripts only where they are charged', () => {
      const others = sources.filter((file) => !/^src\/redis\/lua\/(lua-string|allocation)\.ts$/.test(file));
      const ofLua = others.filter((file) => file.startsWith('src/redis/lua/'));
      expect(linesThat(ofLua, (line) => /\bas LuaString\b|\bnew Table\(/.test(line))).to.deep.equal([]);
    });

    it('suspend a connection only through SuspendedCommand', () => {
      const others = sources.filter((file) => !file.endsWith('/suspended-command.ts'));
      const byHand = /(connection|client|reader)\.(suspend|resume)\(/;
      expect(linesThat(others, (line) => byHand.test(line))).to.deep.equal([]);
    });

    // A script or a name can put any words into an error. `common/fault.ts` knows which of them a server has chosen.
    it("decide by an error's kind and origin, and not by its text", () => {
      const text = String.raw`\b(reply|answer|failure|refusal|checked|theirs|outcome|error|met)\??\.text\b`;
      const search = String.raw`\.(startsWith|endsWith|includes|indexOf|match|search)\(| [!=]== `;
      const matching = new RegExp(String.raw`${text}(${search})|\.(test|exec|has)\(${text}\)`);
      // Transfers read what other servers answer to their own commands, and have nothing but the text.
      const ours = sources.filter((file) => !/^src\/(transfer\/|common\/fault\.ts)/.test(file));
      const isOnStatus = (line: string): boolean => /\bSimple\b|=== '[A-Z]+'\)/.test(line);
      expect(linesThat(ours, (line) => matching.test(line) && !isOnStatus(line))).to.deep.equal([]);
    });

    // npm links each program by name; without the first line the system does not know what runs it.
    it('that are programs begin with the line that starts them', () => {
      expect(textOf('build/launcher.ts')).to.match(/^#!\/usr\/bin\/env node\n/);
    });
  });

  describe('scripts', () => {
    // The head of a file shows its command line, which works only if build/run.sh lists the name.
    for (const [list, task, folder] of [
      ['BENCHMARKS', 'bench', 'test/benchmarks'],
      ['DEMOS', 'demo', 'test/demos'],
      ['TRIALS', 'nemesis', 'test/nemesis/trials'],
    ] as const) {
      it(`list the names of ${folder} in build/run.sh`, () => {
        const [, names = ''] = new RegExp(`^${list}='([^']*)'`, 'm').exec(textOf('build/run.sh')) ?? [];
        expect(names.split(/\s+/)).to.have.members([...new Set(namesFor(task, folder))]);
      });
    }

    // Nothing runs these by itself, so one that no page names breaks unnoticed.
    for (const [task, folder] of [
      ['bench', 'test/benchmarks'],
      ['demo', 'test/demos'],
    ] as const) {
      it(`of ${folder} are each named by a page, in a command or a table`, () => {
        const texts = prose.map(textOf).filter((text) => text.includes(`npm run ${task} -- `));
        const isNamed = (name: string): boolean =>
          texts.some((text) => new RegExp(`(npm run ${task} -- |\\| \`)${name}[ \`]`).test(text));
        expect(namesFor(task, folder).filter((name) => !isNamed(name))).to.deep.equal([]);
      });
    }
  });

  describe('comments', () => {
    // A note to oneself is read by everybody and answered by nobody.
    it('leave no work for later', () => {
      const later = new RegExp(`\\b(${['TO' + 'DO', 'FIX' + 'ME', 'XX' + 'X'].join('|')})\\b`);
      expect(linesThat([...code, ...prose], (line) => later.test(line))).to.deep.equal([]);
    });

    // Old code is in the history, where it still compiles.
    it('hold no code', () => {
      const statement =
        /^\s*\/\/\s*((const|let|import|export|return|await|throw)\b.*;|(if|for|while|switch) \(.*[{;]|[\w.#]+\(.*\);|[\w.#[\]]+ [-+]?= .*;|[{}]+\)?;?)\s*$/;
      expect(linesThat(code, (line) => statement.test(line))).to.deep.equal([]);
    });

    // A rule that is switched off without a reason is a rule that is gone.
    it('say why a check is switched off', () => {
      const switchedOff = /((es|ox)lint-disable|@ts-expect-error|c8 ignore|prettier-ignore)/;
      const here = 'test/tidy.test.ts';
      const silent = (line: string): boolean =>
        /^\s*(\/\/|\/\*)/.test(line) && switchedOff.test(line) && !/ -- \S/.test(line);
      expect(
        linesThat(
          code.filter((file) => file !== here),
          silent,
        ),
      ).to.deep.equal([]);
    });
  });

  describe('pages', () => {
    // A page that is written by hand beside a table says something else a month later. So every fault is named, too.
    for (const { path, text } of pages) {
      it(`printed from a table are as the table is: ${path} (npm run docs)`, () => {
        expect(textOf(path)).to.equal(text());
      });
    }

    // Whoever gets an UNCERTAIN, or sees its count rise, looks its cause up.
    it('explain every cause of an unknown outcome, and no other', () => {
      const [, section = ''] = textOf('docs/troubleshooting.md').split('UNCERTAIN?\n');
      const explained = [...(section.split('\n## ')[0] ?? '').matchAll(/^\| `([a-z-]+)` \|/gm)];
      expect(explained.map(([, cause]) => cause)).to.have.members([...Object.keys(uncertainCauses), 'other']);
    });

    // A command that does not work is the first thing that a newcomer meets.
    it('name only commands that exist', () => {
      const scripts = Object.keys(packageJson.scripts);
      const programs = Object.keys(packageJson.bin);
      const [benchmarks, demos] = [namesFor('bench', 'test/benchmarks'), namesFor('demo', 'test/demos')];
      const runs = (page: string, pattern: RegExp): readonly string[] =>
        [...textOf(page).matchAll(pattern)].map(([, name]) => name ?? '');
      const wrong = prose.flatMap((page) => [
        ...runs(page, /\bnpm run ([a-z][\w:-]*)/g).filter((name) => !scripts.includes(name)),
        ...runs(page, /\bnpm run bench -- ([a-z][\w-]*)/g).filter((name) => !benchmarks.includes(name)),
        ...runs(page, /\bnpm run demo -- ([a-z][\w-]*)/g).filter((name) => !demos.includes(name)),
        ...runs(page, /\bnpm (start|test)\b/g).filter((name) => !scripts.includes(name)),
        ...runs(page, /\bnpx ([a-z][\w-]*)/g).filter(
          (name) => !programs.includes(name) && !existsSync(join('node_modules', '.bin', name)),
        ),
      ]);
      expect(wrong).to.deep.equal([]);
    });

    // A link that leads nowhere sends a reader away.
    it('link only to what is there', () => {
      const broken = prose.flatMap((page) =>
        [...textOf(page).matchAll(/\]\(([^)#\s:]*)(?:#([^)\s]*))?\)/g)]
          .map(([, path = '', anchor]) => ({
            to: path ? normalize(join(dirname(page), path)) : page,
            anchor,
          }))
          .filter(({ to, anchor }) => !existsSync(to) || (anchor && !anchorsOf(to).includes(anchor)))
          .map(({ to, anchor }) => `${page} → ${to}${anchor ? `#${anchor}` : ''}`),
      );
      expect(broken).to.deep.equal([]);
    });

    // Long lines are hard to read in an editor and in a diff. Rows of tables and lines of code cannot be broken.
    it('have lines of at most 120 characters', () => {
      const long = prose.flatMap((page) =>
        textOf(page)
          .replace(/^ *```[^]*?^ *```$|(?<=\n\n)( {4}.*\n)+|^\|.*/gm, '')
          .split('\n')
          .filter((line) => line.length > 120)
          .map((line) => `${page}: ${line}`),
      );
      expect(long).to.deep.equal([]);
    });
  });
});
