/**
 * What the programs say uses the words of the field. Messages between servers have words of their own, which
 * nobody on call would search for. These may stand in brackets behind the usual word, or in the name of an option.
 */
import { expect } from 'chai';

import { commandNames } from '../src/cli/commands/index.ts';
import { programs } from '../src/common/config/schema.ts';
import { described } from '../src/common/config/setting-text.ts';
import { faults, uncertainCauses } from '../src/common/fault.ts';
import { piazzaSubcommands } from '../src/redis/resp/piazza/subcommands.ts';
import { commands } from '../src/redis/commands/registry.ts';
import { mapCluster, stringWorld, told } from './cli/string-world.ts';
import { filesBelow, textOf } from './support/source-tree.ts';

/** Our word, and what to say instead. */
const PRIVATE: readonly (readonly [RegExp, string])[] = [
  [/\bcopies\b|\b(?:a|the|each|every|one|any|full|last|slowest) copy\b/i, 'replica'],
  [/\bjournals?\b/i, 'metadata log'],
  [/\bkeepers?\b|\bseats?\b/i, 'voter'],
  [/\boaths?\b/i, 'hard state'],
  [/\bpromises?\b/i, 'lease'],
  [/\bwindows?\b/, 'failure timeout'],
  [/\bhands\b|\bhand(?:ed|ing)?[ -]overs?\b/i, 'failover, or leadership transfer'],
  [/\bfront desk\b|\bdoorkeeper\b|\baudience\b/i, 'dispatcher, ACL check, subscribers'],
  [/\berrands?\b/i, 'scatter-gather command'],
  [/\bnumbered\b|\bshel(?:f|ves)\b/i, 'idempotent write, reply cache'],
  [/\bcolleagues?\b|\battends?\b|\bstands by\b/i, 'standby'],
  [/\bbrake\b|\bholds? back\b/i, 'throttle, or backpressure'],
  [/\bcaches at clients\b/i, 'client-side caching'],
  [/\bclients that wait\b|\bwho waits\b/i, 'blocking command'],
  [/(?<!log[ -])\blevels?\b/i, 'caught up, or feature version'],
  [/\bdrafts?\b|\btables in memory\b/i, 'write set, memtable'],
];

function complaintsAbout(text: string): readonly string[] {
  const prose = text.replaceAll(/--[a-z-]+|\([a-z]+\)/g, '').replaceAll(/\s+/g, ' ');
  return PRIVATE.flatMap(([word, usual]) => {
    const found = word.exec(prose)?.[0];
    return found === undefined ? [] : [`say "${usual}" for "${found}" in: ${text}`];
  });
}

function expectUsualWords(texts: readonly string[]): void {
  expect(texts).not.to.have.length(0);
  expect(texts.flatMap(complaintsAbout)).to.deep.equal([]);
}

describe('the words of the field', () => {
  it('are missed where ours stand alone, but not in brackets or options', () => {
    expect(complaintsAbout('The journal has no Keepers')).to.have.length(2);
    expect(complaintsAbout('the metadata log (journal); also --keepers')).to.deep.equal([]);
  });

  it('are in the help of the servers and in all settings', () => {
    for (const { summary, examples, settings } of Object.values(programs)) {
      const texts = Object.values(settings).flatMap((one) => [one.group, described(one), one.why]);
      expectUsualWords([summary, ...examples.map(([, what]) => what), ...texts]);
    }
  });

  it('are in the help of piazza-client', async () => {
    for (const words of [[], ...commandNames.map((name) => [name])]) {
      const { out } = await told(stringWorld(mapCluster()), ...words, '--help');
      expect(out).to.include('--connect');
      expectUsualWords([out]);
    }
  });

  it('are in the errors', () => {
    expectUsualWords([...Object.values(faults).map(({ text }) => text), ...Object.values(uncertainCauses)]);
  });

  it('are in what is said of commands', () => {
    const all = commands.flatMap((spec) => [spec, ...(spec.subcommands ?? [])]);
    expectUsualWords(all.flatMap(({ summary, remark = '' }) => [summary, remark]));
    expectUsualWords(piazzaSubcommands.map(({ summary }) => summary));
  });
});

/** Our word in an identifier, what to say instead, and the files in which it is another thing, or a kept name. */
const PRIVATE_NAMES: readonly (readonly [RegExp, string, RegExp?])[] = [
  // The status has a field `journal`, and a metric has the word. The first layout called its write-ahead log so.
  [
    /journal/i,
    'metadata log',
    /^src\/(status|dashboard|cli|storage)\/|\/(admin|observer|server-metrics)\.ts$|\/io\/web\//,
  ],
  // The status has a field `keepers`. Caches of collections and graphs are no voters.
  [
    /keeper/i,
    'voter',
    /\/(admin|quorum-status|quorum-text)\.ts$|^src\/(redis\/keyspace|slave\/(search|serving|replication))\//,
  ],
  // The library exports the type `RingSeat`.
  [/^seat|Seat/, 'voter', /\/admin\.ts$|^src\/client\/index\.ts$/],
  // Metadata logs of earlier formats store these two names, and the fingerprint of the options hashes them.
  [/^promiseMs$|^promised/, 'lease', /-migration\.ts$|options-fingerprint\.ts$/],
  [/^windowMs$/, 'failure timeout', /-migration\.ts$|options-fingerprint\.ts$/],
  [/attend|colleague/i, 'standby'],
  [/oath/i, 'hard state'],
];

const COMMENTS_AND_STRINGS =
  /\/\*[^]*?\*\/|\/\/.*|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/g;

function complaintsAboutNames(file: string, source: string): readonly string[] {
  const names = [...new Set(source.replaceAll(COMMENTS_AND_STRINGS, ' ').match(/\w+/g))];
  return PRIVATE_NAMES.filter(([, , exempt]) => exempt?.test(file) !== true).flatMap(([word, usual]) =>
    names.filter((name) => word.test(name)).map((name) => `say "${usual}" for "${name}" in ${file}`),
  );
}

describe('the names in the source', () => {
  it('are missed where they have our words, but not in comments or strings', () => {
    expect(complaintsAboutNames('src/a.ts', 'const ownJournal = settings.windowMs;')).to.have.length(2);
    expect(complaintsAboutNames('src/a.ts', "join(dir, 'journal'); // Also --keepers")).to.deep.equal([]);
  });

  it('have the words of the manual', () => {
    const sources = [...filesBelow('src', '.ts'), ...filesBelow('src', '.tsx')];
    expect(sources.flatMap((file) => complaintsAboutNames(file, textOf(file)))).to.deep.equal([]);
  });
});
