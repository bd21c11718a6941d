/** The options of `piazza-archive`, and what they name. Those for reaching the cluster are the client's. */
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';

import { OPTIONS, valued } from '../../cli/options.ts';
import { UsageError } from '../../client/errors.ts';
import { memoryValueOf } from '../../common/maxmemory.ts';
import { secretLinesOf } from '../../common/io/secret-lines.ts';
import { messageOf } from '../../common/util/thrown.ts';
import type { World } from '../../transfer/context.ts';
import { Archive } from './archive.ts';
import type { Bucket } from './bucket.ts';
import { type Env, variableIn } from './credentials.ts';
import { Directory } from './directory.ts';
import { type ArchiveKey, keyOf } from './envelope.ts';
import { S3Bucket } from './s3.ts';

const KEY_LENGTH_MIN = 32;
const SPOOL_BYTES_MIN = 1 << 20;

const { database: _, json: __, ...CONNECTION_OPTIONS } = OPTIONS;

export { CONNECTION_OPTIONS };

export const PLACE = {
  ...valued('the archive: s3://BUCKET/PREFIX, or a directory'),
  demandOption: true,
} as const;

export const BUCKET_OPTIONS = {
  'key-file': valued(
    'a file with the key that encrypts the archive (PIAZZA_KEY_FILE): openssl rand -base64 32',
  ),
  endpoint: valued('the URL of another S3 server than that of AWS (AWS_ENDPOINT_URL)'),
  region: { ...valued('the region of the bucket (AWS_REGION)'), defaultDescription: 'us-east-1' },
} as const;

export const SCRATCH = {
  ...valued('a directory with room for twice the data, for the replay'),
  default: tmpdir(),
  defaultDescription: 'TMPDIR',
} as const;

export type BucketWords = { readonly [Name in keyof typeof BUCKET_OPTIONS]?: string | undefined };

interface BucketDeps extends Pick<World, 'sleep' | 'complain'> {
  readonly env: Env;
  readonly signal: AbortSignal;
}

export function archiveAt(place: string, words: BucketWords, world: BucketDeps): Archive {
  const file = words['key-file'] ?? variableIn(world.env, 'PIAZZA_KEY_FILE');
  return new Archive(bucketAt(place, words, world), file === undefined ? undefined : keyIn(file));
}

function bucketAt(place: string, words: BucketWords, { env, signal, sleep, complain }: BucketDeps): Bucket {
  if (place === '') throw new UsageError('the place of the archive is empty');
  if (!/^(\w+:\/|s3:)/i.test(place)) {
    if (words.endpoint !== undefined)
      throw new UsageError('--endpoint needs an archive at s3://BUCKET/PREFIX');
    return new Directory(place);
  }
  const [, bucket, path = ''] = /^s3:\/\/(\w[\w.-]*)(?:\/(.*))?$/i.exec(place) ?? [];
  const folders = path.split('/').filter((folder) => folder !== '');
  if (bucket === undefined || folders.some((folder) => /^\.\.?$/.test(folder)))
    throw new UsageError(
      `an archive is at s3://BUCKET/PREFIX or in a directory, not at ${JSON.stringify(place)}`,
    );
  const region = words.region ?? variableIn(env, 'AWS_REGION', 'AWS_DEFAULT_REGION') ?? 'us-east-1';
  if (!/^[\w-]+$/.test(region)) throw new UsageError(`${JSON.stringify(region)} is no region`);
  const endpoint = endpointIn(words.endpoint ?? variableIn(env, 'AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL'));
  const prefix = folders.map((folder) => `${folder}/`).join('');
  return new S3Bucket({ bucket, prefix, endpoint, region, env, signal, sleep, complain });
}

function endpointIn(text: string | undefined): URL | undefined {
  if (text === undefined) return undefined;
  if (/^https?:\/\/[^@?#]+$/i.test(text) && URL.canParse(text)) return new URL(text);
  throw new UsageError('the endpoint must be a URL without a login, such as https://s3.example.com:9000');
}

function keyIn(file: string): ArchiveKey {
  // To make a new one, as for a secret, would not open an archive.
  if (!existsSync(file)) throw new UsageError(`--key-file: there is no file ${file}`);
  let lines: readonly string[];
  try {
    ({ lines } = secretLinesOf(file));
  } catch (error) {
    throw new UsageError(`--key-file: ${messageOf(error)}`);
  }
  // `openssl rand -base64 64` breaks its line.
  const secret = lines.join('');
  if (secret.length >= KEY_LENGTH_MIN) return keyOf(secret);
  throw new UsageError(
    `${file} must have a random key of ${KEY_LENGTH_MIN} characters or more: openssl rand -base64 32`,
  );
}

export function spoolBytesIn(text: string): number {
  const bytes = Number(memoryValueOf(text) ?? 0);
  if (bytes < SPOOL_BYTES_MIN)
    throw new UsageError('--spool-max must be a size of 1mb or more, such as 500mb or 4gb');
  return bytes;
}
