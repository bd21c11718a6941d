/** Search indexes as they travel between stores. */
import type { Reply } from '../../src/common/reply.ts';
import { type CatalogItem, itemOf } from '../../src/redis/dumps/indexes/catalog-item.ts';
import { infoOf } from '../../src/redis/search/schema/info.ts';
import { parseSchema } from '../../src/redis/search/schema/parser.ts';
import { commandOf } from '../../src/redis/search/schema/create-command.ts';

export const itemsOf = (...lines: readonly string[]): CatalogItem[] =>
  lines.flatMap((line) => itemOf(commandOf(line.split(' '))) ?? []);

/** The reply to FT.INFO for a new index. */
export const infoAfter = (creation: string): Reply =>
  infoOf(parseSchema(commandOf(creation.split(' '))), {
    documents: 0,
    docCount: 0,
    terms: 0,
    records: 0,
    bytes: 0,
    progress: undefined,
    indexingMs: 0,
    uses: 1,
    dialects: new Set(),
    cursors: { ofIndex: 0, ofIndexMax: 128, all: 0 },
    failures: undefined,
    fieldFailures: new Map(),
    isOutOfMemory: false,
  });

export const JOBS =
  'FT.CREATE jobs PREFIX 1 job: FILTER @pay>0 LANGUAGE german SCORE 0.5 NOHL STOPWORDS 2 der die SCHEMA ' +
  'owner TAG SEPARATOR ; CASESENSITIVE pay NUMERIC SORTABLE at GEO INDEXMISSING title TEXT WEIGHT 2 NOSTEM __NEXT_FIELD__ weight NUMERIC';

export const NOTES =
  'FT.CREATE notes ON JSON SCHEMA $.t AS t TAG $.f AS f VECTOR FLAT 6 TYPE FLOAT16 DIM 2 DISTANCE_METRIC IP ' +
  '$.h AS h VECTOR HNSW 8 TYPE FLOAT32 DIM 3 DISTANCE_METRIC COSINE EF_RUNTIME 30';

/**
 * A dump that RediSearch 2.10.20 has written. It has `JOBS` with the alias `work`, `NOTES`, the hash `job:1` with the owner Ada, and three
 * more indexes: `old-sounds` with the alias `sounds`, `old-words` with synonyms, and `old-brief`, which Piazza refuses.
 */
export const REDISEARCH_DUMP = Buffer.from(
  [
    'VkFMS0VZMDgw+gp2YWxrZXktdmVyBTkuMS4w+gpyZWRpcy1iaXRzwED6BWN0aW1lwrbvNmv6CHVzZWQtbWVtwqBiCgH6CGFvZi1i',
    'YXNlwAD3gbHHbcqXtNABAgEA94F+3+Kd17HQFwIBAgUFBm5vdGVzAAKAAAjQUwIDBQJ0AAIBBQQkLnQAAggCAAKB//////////8C',
    'BgUBAAUCZgACAQUEJC5mAAIQAgACgf//////////AgQCAAIDAgICAQIAAkQAAkQABQJoAAIBBQQkLmgAAhACAAKB//////////8C',
    'DAICAgECAAIAAgMCAgIAAkQAAhACQMgCHgUFSlNPTgACAQUBAAIAAgACAAIABAAAAAAAAPA/AgACgf////////wYAgAFCm9sZC13',
    'b3JkcwACgAAIAVMCAQUCdAACAAIBAgACgf//////////AgAEAAAAAAAA8D8FBUhBU0gAAgEFAQACAAIAAgACAAQAAAAAAADwPwIA',
    'AgIFBWF1dG8AAgEFAjEABQRjYXIAAgEFAjEAAoH////////8GAIABQVqb2JzAAKAAAgAGwIFBQZvd25lcgACAAIIAgACgf//////',
    '////AgcFATsFBHBheQACAAICAiECAAUDYXQAAgACBAJCAAKB//////////8FBnRpdGxlAAIAAgECAgKB//////////8CAAQAAAAA',
    'AAAAQAUHd2VpZ2h0AAIAAgICAAKB//////////8FBUhBU0gAAgEFBWpvYjoAAgEFB0BwYXk+MAACAAIAAgAEAAAAAAAA4D8CCQIC',
    'BQNkZXIFA2RpZQKB/////////BgCAQUFd29yawAFCm9sZC1icmllZgACgAAIAlMCAQUCdAACAAIBAgACgf//////////AgAEAAAA',
    'AAAA8D8FBUhBU0gAAgEFAQACAAIAAgACAAQAAAAAAADwPwIAAoAADbugAgAFC29sZC1zb3VuZHMAAoAACARTAgEFAnQAAgACAQII',
    'AoH//////////wIABAAAAAAAAPA/BQVIQVNIAAIBBQEAAgACAAIAAgAEAAAAAAAA8D8CAAKB/////////BgCAQUHc291bmRzAAD+',
    'APsBABAFam9iOjEaGgAAAAQAhW93bmVyBoNBZGEEg3BheQQHAf/3gbHHbcqXtNABAgICAAD/nh2O0/1BnN0=',
  ].join(''),
  'base64',
);
