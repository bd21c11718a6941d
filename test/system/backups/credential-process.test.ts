/** The guard keeps AWS' chain from the metadata address, which it would ask after a process that gives nothing. */
import { NO_CLOUD } from '../../support/cloud-guard.ts';

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { Credentials } from '../../../src/archive/io/s3/credentials.ts';
import { Http } from '../../../src/archive/io/s3/http.ts';

const SECRET = 'TOPSECRET';
const KEYS = { Version: 1, AccessKeyId: 'id', SecretAccessKey: SECRET };
const printing = (value: unknown): string => `echo '${JSON.stringify(value)}'`;

describe('a credential_process', () => {
  let dir: string;

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-profile-'));
  });

  afterEach(() => {
    Object.assign(process.env, NO_CLOUD);
    delete process.env['AWS_PROFILE'];
    rmSync(dir, { recursive: true });
  });

  /** The key's id or the error, after all that was logged. */
  async function outcomeOf(command: string, profile = 'shop'): Promise<string> {
    const file = join(dir, 'config');
    writeFileSync(file, `[profile shop]\ncredential_process = ${command}\n`);
    const env = Object.assign(process.env, { AWS_CONFIG_FILE: file, AWS_PROFILE: profile });
    const { signal } = new AbortController();
    const lines: string[] = [];
    const complain = (line: string): void => void lines.push(line);
    const credentials = new Credentials({
      env,
      region: 'eu-west-1',
      http: new Http(signal),
      signal,
      complain,
    });
    const outcome = await credentials.keys().then(
      ({ accessKeyId }) => accessKeyId,
      ({ message }: Error) => message,
    );
    return [...lines, outcome].join('\n');
  }

  it('gives its keys', async () => {
    expect(await outcomeOf(printing(KEYS))).to.equal('id');
  });

  for (const [what, command, cause] of [
    ['prints broken JSON', `echo '{"SecretAccessKey":"${SECRET}"'`, 'prints no valid JSON object'],
    ['prints null', printing(null), 'prints no valid JSON object'],
    ['names no version', printing({ ...KEYS, Version: undefined }), 'prints JSON without "Version": 1'],
    ['names no id', printing({ ...KEYS, AccessKeyId: undefined }), 'prints JSON without AccessKeyId'],
    [
      'is late',
      printing({ ...KEYS, Expiration: '2001-01-01T00:00:00Z' }),
      'prints credentials that have expired',
    ],
    ['fails', `echo ${SECRET} >&2 && false`, 'has failed'],
    ['is not there', `./no-such-program ${SECRET}`, 'has failed, or cannot be started'],
    ['prints megabytes', `yes ${SECRET} | head -c 2000000`, 'prints too much'],
  ])
    it(`that ${what} is named as the cause, without its output`, async () => {
      const outcome = await outcomeOf(command);
      expect(outcome).to.include(
        `no credentials for S3: the credential_process for the profile "shop" ${cause}`,
      );
      expect(outcome).not.to.include(SECRET);
    });

  it('is not blamed if AWS_PROFILE names a profile that is missing', async () => {
    expect(await outcomeOf(printing(KEYS), 'shpo')).to.include(
      'the profile "shpo" of AWS_PROFILE is missing',
    );
  });
});
