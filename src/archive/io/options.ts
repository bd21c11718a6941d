/** Defines and resolves the options of `piazza-archive`. The connection options are shared with `piazza-client`. */
import { existsSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';

import { OPTIONS, valued } from '../../cli/options.ts';
import { UsageError } from '../../client/errors.ts';
import { memoryValueOf } from '../../common/maxmemory.ts';
import { decodeText } from '../../common/io/plain-text.ts';
import { secretLinesOf } from '../../common/io/secret-lines.ts';
import { messageOf } from '../../common/util/thrown.ts';
import type { World } from '../../transfer/context.ts';
import { Archive } from './archive.ts';
import type { Bucket } from './bucket.ts';
import { Directory } from './directory.ts';
import { type ArchiveKey, keyOf } from './envelope.ts';
import { S3Bucket } from './s3/bucket.ts';
import { ADDRESSING_STYLES, type S3Options } from './s3/client.ts';
import { type Env, isOn, profileOf, variableIn } from './s3/profile.ts';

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
  'addressing-style': {
    ...valued("where the bucket's name goes in the URL: path, virtual (in the host's name), or auto"),
    defaultDescription: 'auto',
  },
  'ca-bundle': valued('a PEM file with the authorities that sign the certificate of S3 (AWS_CA_BUNDLE)'),
} as const;

export const SCRATCH = {
  ...valued('a directory with room for twice the data, for the replay'),
  default: tmpdir(),
  defaultDescription: 'TMPDIR',
} as const;

export type BucketArgs = { readonly [Name in keyof typeof BUCKET_OPTIONS]?: string | undefined };

interface BucketDeps extends Pick<World, 'sleep' | 'complain'> {
  readonly env: Env;
  readonly signal: AbortSignal;
}

export function archiveAt(place: string, args: BucketArgs, world: BucketDeps): Archive {
  const file = args['key-file'] ?? variableIn(world.env, 'PIAZZA_KEY_FILE');
  return new Archive(bucketAt(place, args, world), file === undefined ? undefined : keyIn(file));
}

function bucketAt(place: string, args: BucketArgs, { env, signal, sleep, complain }: BucketDeps): Bucket {
  if (place === '') throw new UsageError('the place of the archive is empty');
  if (!/^(\w+:\/|s3:)/i.test(place)) {
    if (args.endpoint !== undefined)
      throw new UsageError('--endpoint needs an archive at s3://BUCKET/PREFIX');
    return new Directory(place);
  }
  const [, bucket, path = ''] = /^s3:\/\/(\w[\w.-]*)(?:\/(.*))?$/i.exec(place) ?? [];
  const folders = path.split('/').filter((folder) => folder !== '');
  if (bucket === undefined || folders.some((folder) => /^\.\.?$/.test(folder)))
    throw new UsageError(
      `an archive is at s3://BUCKET/PREFIX or in a directory, not at ${JSON.stringify(place)}`,
    );
  const prefix = folders.map((folder) => `${folder}/`).join('');
  return new S3Bucket({ bucket, prefix, ...serverOf(args, env), env, signal, sleep, complain });
}

type S3Server = Pick<S3Options, 'region' | 'endpoint' | 'addressingStyle' | 'ca' | 'isFips' | 'isDualStack'>;

/** As in the AWS tools, an option overrides an environment variable, which overrides the profile. */
function serverOf(args: BucketArgs, env: Env): S3Server {
  const profile = profileOf(env);
  const setting = (option: keyof BucketArgs, name: string, ...variables: readonly string[]) =>
    args[option] ?? variableIn(env, ...variables) ?? profile.get(name);
  const region = setting('region', 'region', 'AWS_REGION', 'AWS_DEFAULT_REGION') ?? 'us-east-1';
  if (!/^[\w-]+$/.test(region)) throw new UsageError(`${JSON.stringify(region)} is not a region`);
  const style = setting('addressing-style', 'addressing_style') ?? 'auto';
  const addressingStyle = ADDRESSING_STYLES.find((one) => one === style);
  if (addressingStyle === undefined) throw new UsageError('--addressing-style must be path, virtual or auto');
  const endpoint = endpointIn(setting('endpoint', 'endpoint_url', 'AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL'));
  if (addressingStyle === 'virtual' && /^\[|^[\d.]+$/.test(endpoint?.hostname ?? ''))
    throw new UsageError('--addressing-style virtual needs an endpoint with a name, not an IP address');
  const bundle = setting('ca-bundle', 'ca_bundle', 'AWS_CA_BUNDLE');
  const ca = bundle === undefined ? undefined : authoritiesIn(bundle);
  const isFips = isOn('use_fips_endpoint', env, profile);
  const isDualStack = isOn('use_dualstack_endpoint', env, profile);
  return { region, endpoint, addressingStyle, ca, isFips, isDualStack };
}

function authoritiesIn(file: string): Buffer {
  let text: Buffer;
  try {
    text = Buffer.from(decodeText(readFileSync(file)));
  } catch (error) {
    throw new UsageError(`the CA bundle cannot be read: ${messageOf(error)}`);
  }
  if (text.includes('-----BEGIN CERTIFICATE-----')) return text;
  throw new UsageError(`the CA bundle ${file} has no certificate in PEM form`);
}

function endpointIn(text: string | undefined): URL | undefined {
  if (text === undefined) return undefined;
  if (/^https?:\/\/[^@?#]+$/i.test(text) && URL.canParse(text)) return new URL(text);
  throw new UsageError('the endpoint must be a URL without a login, such as https://s3.example.com:9000');
}

function keyIn(file: string): ArchiveKey {
  // Unlike a server's secret file, a missing key file is not generated: a new key could not open an existing archive.
  if (!existsSync(file)) throw new UsageError(`--key-file: there is no file ${file}`);
  let lines: readonly string[];
  try {
    lines = secretLinesOf(file);
  } catch (error) {
    throw new UsageError(`--key-file: ${messageOf(error)}`);
  }
  // Join the lines, since `openssl rand -base64 64` wraps its output.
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
