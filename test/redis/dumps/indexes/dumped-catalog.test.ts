import { expect } from 'chai';
import fc from 'fast-check';

import { DumpError } from '../../../../src/redis/rdb/dump-error.ts';
import type { CatalogItem } from '../../../../src/redis/dumps/indexes/catalog-item.ts';
import { DumpReader } from '../../../../src/redis/dumps/reader.ts';
import { moduleIdOf } from '../../../../src/redis/rdb/values/module.ts';
import { DumpWriter } from '../../../../src/redis/dumps/writer.ts';
import { commandOf } from '../../../../src/redis/search/schema/create-command.ts';
import { schemaOf } from '../../../../src/transfer/indexes/compatibility.ts';
import { itemsOf, JOBS, NOTES, REDISEARCH_DUMP } from '../../../support/search-catalogs.ts';
import { dumpOf } from '../../rdb/dump-bytes.ts';

function catalogIn(dump: Buffer): readonly CatalogItem[] {
  const reader = new DumpReader({ bytesMax: 1_000 });
  for (let at = 0; at < dump.length; at += 7) Array.from(reader.push(dump.subarray(at, at + 7)));
  reader.end();
  return reader.catalog;
}

function written(items: readonly CatalogItem[]): Buffer {
  const writer = new DumpWriter();
  return Buffer.concat([writer.begin({}), writer.catalog(items), writer.end()]);
}

function ofModule(
  type: string,
  encoding: number,
  parts: readonly (number | string)[],
): readonly CatalogItem[] {
  const id = Buffer.alloc(8);
  id.writeBigUInt64BE(moduleIdOf(type, encoding));
  return catalogIn(
    dumpOf(247, 0x81, id, ...[1, ...parts].flatMap((part) => [typeof part === 'string' ? 5 : 2, part]), 0),
  );
}

describe('the search indexes of a dump', () => {
  it('are read as they were written', () => {
    const items = itemsOf(
      JOBS,
      'FT.ALIASUPDATE \xff\0 jobs',
      'FT.CONFIG SET DEFAULT_DIALECT 2',
      'FT.DICTADD d a b',
    );
    expect(catalogIn(written(items)))
      .to.have.length(4)
      .and.deep.equal(items);
  });

  it('cannot be any other command', () => {
    const item = { ...itemsOf(JOBS)[0], command: commandOf(['FT.DROPINDEX', 'jobs', 'DD']) };
    expect(() => catalogIn(written([item]))).to.throw(DumpError, 'search index');
  });

  it('are read from RediSearch, with the names of the features that Piazza lacks', () => {
    const found = catalogIn(REDISEARCH_DUMP).map((item) => [
      item.name,
      item.kind === 'alias' ? item.index : schemaOf(item),
    ]);
    const [jobs, notes, sounds, words] = itemsOf(
      JOBS,
      NOTES,
      'FT.CREATE old-sounds SCHEMA t TEXT PHONETIC dm:en',
      'FT.CREATE old-words __SYNONYMS__ [["auto","1"],["car","1"]] SCHEMA t TEXT',
    ).map(schemaOf);
    expect(Object.fromEntries(found)).to.deep.equal({
      jobs,
      notes,
      work: 'jobs',
      sounds: 'old-sounds',
      'old-sounds': sounds,
      'old-words': words,
      'old-brief': 'TEMPORARY is not supported',
    });
  });

  it('are read in the encodings of Redis 8.2 and later', () => {
    const field = ['v', 0, 16, 0, 0, 12, 2, 1, 0, 0, 3, 2, 0, 8, 50, 20, 0];
    const rest = ['HASH', 1, 'a:', 0, 0, 0, 0, 1, 0, 0, 0, 0];
    for (const [encoding, added] of [
      [25, []],
      [27, [1]],
      [28, [1, 1, 10_240]],
      [29, [1, 0, 0]],
    ] as const)
      expect(
        ofModule('ft_index0', encoding, [1, 'i', 0x13, 1, ...field, ...added, ...rest])[0].command.join(' '),
      ).to.match(/HNSW 12 TYPE FLOAT32 DIM 3 DISTANCE_METRIC COSINE M 8 EF_CONSTRUCTION 50 EF_RUNTIME 20$/);
    expect(ofModule('ft_index0', 29, [1, 'i', 0x13, 1, ...field, 1, 0, 0, 0, ...rest])[0].lack).to.include(
      '--by scan',
    );
  });

  it('come with the dictionaries of RediSearch', () => {
    expect(ofModule('scdtype00', 1, [1, 'slang\0', 2, 'toque\0', 1, 'toonie\0', 1])).to.deep.equal(
      itemsOf('FT.DICTADD slang toque toonie'),
    );
    expect(ofModule('scdtype00', 1, [1, 'slang\0', 2, 'toque\0'])[0].lack).to.include('cannot be read');
  });

  it('are never passed over because their form is unknown', () => {
    expect(ofModule('Vk-Search', 1, [1, 1, 'x'])[0].lack).to.include('--by scan');
    expect(ofModule('ft_index0', 99, [0])).to.deep.equal([]);
    const parts = fc.array(fc.oneof(fc.nat(33), fc.constant('x')));
    fc.assert(
      fc.property(fc.integer({ min: 16, max: 29 }), parts, (encoding, rest) => {
        expect(ofModule('ft_index0', encoding, [1, 'i', ...rest])[0].lack).to.include('cannot be read');
      }),
    );
  });
});
