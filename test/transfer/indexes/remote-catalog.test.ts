import { expect } from 'chai';

import type { Args } from '../../../src/client/args.ts';
import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import { decodeReply } from '../../../src/redis/resp/decoder.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { catalogDifferences } from '../../../src/transfer/indexes/differences.ts';
import { obstacleIn } from '../../../src/transfer/indexes/compatibility.ts';
import { listIn } from '../../../src/transfer/indexes/info-reader.ts';
import { catalogOfRedis } from '../../../src/transfer/indexes/remote-catalog.ts';
import { indexFindings } from '../../../src/transfer/check/index-findings.ts';
import { findingText } from '../../../src/transfer/check/finding.ts';
import { indexPattern, partPattern } from '../../../src/transfer/skipped-keys.ts';
import { infoAfter, itemsOf, JOBS, NOTES } from '../../support/search-catalogs.ts';

const list = (line: string): Reply[] => line.split(' ').map((arg) => Buffer.from(arg));

const SOUND = Buffer.from('UNION {\n  piazza\n  <PS(expanded)\n}');

const serverWith = (replies: Record<string, Reply>) => ({
  name: 'old',
  ask: (args: Args) =>
    Promise.resolve(
      decodeReply(
        encodeReply(
          replies[args.join(' ')] ??
            replies[args.slice(0, 2).join(' ')] ??
            new Failure('ERR unknown command'),
          2,
        ),
      ),
    ),
});

const infoWith = (...fields: Reply[]): Reply => [
  ...list('index_name jobs index_definition'),
  list('key_type HASH default_score 1'),
  ...list('attributes'),
  fields,
];

describe('the search indexes of a Redis', () => {
  const jobs = { 'FT._LIST': list('jobs'), 'FT.INFO jobs': infoAfter(JOBS) };

  it('are read from FT.INFO, with the aliases that the other side knows', async () => {
    const server = serverWith({
      ...jobs,
      'FT._LIST': list('jobs notes'),
      'FT.INFO notes': infoAfter(NOTES),
      'FT.INFO work': infoAfter(JOBS),
    });
    const ours = itemsOf(JOBS, NOTES, 'FT.ALIASUPDATE work jobs', 'FT.ALIASUPDATE gone jobs');
    const theirs = await catalogOfRedis(server, ours);
    expect(obstacleIn(theirs)).to.equal(undefined);
    expect(catalogDifferences(ours, theirs)).to.deep.equal(['search alias "gone": only here']);
  });

  it('are read with synonyms, PHONETIC, and the dictionaries that the other side knows', async () => {
    const server = serverWith({
      ...jobs,
      'FT.INFO jobs': infoAfter('FT.CREATE jobs SCHEMA a TEXT b-c TEXT'),
      'FT.SYNDUMP jobs': [...list('car'), list('2 1'), ...list('auto'), list('1')],
      'FT.EXPLAIN jobs': SOUND,
      'FT.EXPLAIN jobs @a:piazza': Buffer.from('@a:piazza'),
      'FT.DICTDUMP same': list('x y'),
      'FT.DICTDUMP other': list('x'),
    });
    const ours = itemsOf(
      'FT.CREATE jobs __SYNONYMS__ [["auto","1"],["car","1","2"]] SCHEMA a TEXT b-c TEXT PHONETIC dm:fr',
      'FT.DICTADD same y',
      'FT.DICTADD same x',
      'FT.DICTADD other y',
    );
    expect(catalogDifferences(ours, await catalogOfRedis(server, ours))).to.deep.equal([
      'search dictionary "other": other words',
    ]);
  });

  it('are read in the form of valkey-search', async () => {
    const vector = [
      ...list('dimensions 3 distance_metric L2 data_type FLOAT32 algorithm'),
      list('name HNSW m 8'),
    ];
    const info = infoWith(list('identifier t attribute t type TEXT WITH_SUFFIX_TRIE 0 NO_STEM 1'), [
      ...list('identifier v attribute v type VECTOR index'),
      vector,
    ]);
    const [{ command }] = await catalogOfRedis(serverWith({ ...jobs, 'FT.INFO jobs': info }));
    expect(command.join(' ')).to.include(
      'SCHEMA t AS t TEXT NOSTEM v AS v VECTOR HNSW 8 TYPE FLOAT32 DIM 3 DISTANCE_METRIC L2 M 8',
    );
  });

  it('stop a move if valkey-search splits or stems words in another way than Piazza', async () => {
    const itemsWith = (options: string) => {
      const info = [...listIn(infoWith(list('identifier t attribute t type TEXT'))), ...list(options)];
      return catalogOfRedis(serverWith({ ...jobs, 'FT.INFO jobs': info }));
    };
    const usual = await itemsWith(
      'punctuation ,.<>{}[]"\':;!@#$%^&*()-+=~/\\|? with_offsets 0 min_stem_size 4',
    );
    expect(obstacleIn(usual)).to.equal(undefined);
    expect(usual[0].command.join(' ')).to.include('NOOFFSETS');
    expect(obstacleIn(await itemsWith('punctuation ,.'))).to.include('PUNCTUATION');
    expect(obstacleIn(await itemsWith('min_stem_size 6'))).to.include('MINSTEMSIZE');
  });

  for (const count of ['search_number_of_indexes:2', ''])
    it(`stop a move if valkey-search has one in another database, with INFO "${count}"`, async () => {
      let selected = 0;
      const first = serverWith({
        ...jobs,
        'INFO server': Buffer.from('valkey_version:9.1.0\r\n'),
        'INFO search': Buffer.from(`${count}\r\n`),
      });
      const ask = (args: Args): Promise<Reply> => {
        if (args[0] === 'FT._LIST' && selected > 0)
          return Promise.resolve(selected === 3 ? list('jobs') : []);
        if (args[0] !== 'SELECT') return first.ask(args);
        if (Number(args[1]) > 15) return Promise.resolve(new Failure('ERR DB index is out of range'));
        selected = Number(args[1]);
        return Promise.resolve(OK);
      };
      const items = await catalogOfRedis({ name: 'old', ask });
      expect([items.map(({ name }) => name), selected]).to.deep.equal([['jobs', 'db3:jobs'], 0]);
      expect(obstacleIn(items)).to.include('db3:jobs').and.include('only in database 0');
    });

  it('are none without the module', async () => {
    expect(await catalogOfRedis(serverWith({}))).to.deep.equal([]);
  });

  for (const [why, replies] of Object.entries({
    PHONETIC: {
      'FT.INFO jobs': infoAfter('FT.CREATE jobs SCHEMA a TEXT NOSTEM b TEXT'),
      'FT.EXPLAIN jobs': SOUND,
    },
    'forbids FT._LIST': { 'FT._LIST': new Failure('NOPERM no') },
    '--by psync': { 'FT.INFO jobs': infoWith(list('identifier v attribute v type VECTOR')) },
  }))
    it(`stop a move by scan with: ${why}`, async () => {
      expect(obstacleIn(await catalogOfRedis(serverWith({ ...jobs, ...replies })))).to.include(why);
    });
});

describe('what RediSearch cannot list', () => {
  const none = { 'FT._LIST': [], 'FT.DICTDUMP piazza': [] };
  const jobs = { ...none, 'FT._LIST': list('jobs'), 'FT.INFO jobs': infoAfter(JOBS) };
  const words = { ...none, 'INFO commandstats': Buffer.from('cmdstat_FT.DICTADD:calls=1\r\n') };
  const found = async (replies: Record<string, Reply>, skip: string[] = [], isByScan = true) =>
    (await indexFindings(serverWith(replies), { skip, isByScan })).map(findingText).join('\n');

  it('is an obstacle to a move by scan', async () => {
    expect(await found(jobs)).to.match(
      /^obstacle: .* dictionaries and aliases, .* TEMPORARY; --without-unlisted/,
    );
    expect(await found({ ...jobs, 'FT.ALIASLIST jobs': [] })).to.match(
      /^obstacle: .* dictionaries, .* TEMPORARY/,
    );
    expect(await found(words)).to.match(/^obstacle: old cannot list its search dictionaries; /);
    expect(await found(jobs, [], false)).to.match(/^warning: a move by scan would stop: /);
  });

  it('is no obstacle if an option leaves it out', async () => {
    for (const replies of [jobs, words])
      for (const pattern of [partPattern('unlisted'), indexPattern('*')])
        expect(await found(replies, [pattern])).to.equal('');
  });

  it('is nothing if search is unused, or is valkey-search', async () => {
    expect(await found(none)).to.equal('');
    expect(await found({ ...jobs, 'FT.DICTDUMP piazza': new Failure('ERR unknown command') })).to.equal('');
  });
});
