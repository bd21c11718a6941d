/** The calls of S3, against a server that pages, throttles, refuses and breaks off. MinIO is in `test/deep/system/backups/archive.test.ts`. */
import { once } from 'node:events';
import { createServer } from 'node:http';

import { expect } from 'chai';

import { S3Bucket } from '../../../src/archive/io/s3/bucket.ts';
import { CREDENTIALS } from '../../support/archive/programs.ts';

type Answer = readonly [status: number, body: string, headers?: object];

const page = (keys: readonly string[], token?: string): Answer => [
  200,
  `<ListBucketResult><IsTruncated>${token !== undefined}</IsTruncated>` +
    (token === undefined ? '' : `<NextContinuationToken>${token}</NextContinuationToken>`) +
    `${keys.map((key) => `<Contents><Key>a&amp;b/log/${key}</Key></Contents>`).join('')}</ListBucketResult>`,
];

const refusal = (status: number, code: string): Answer => [
  status,
  `<Error><Code>${code}</Code><Message>No\nway</Message></Error>`,
];

describe('a bucket of S3', () => {
  let replies: Answer[], asked: string[], bucket: S3Bucket;
  /** The last reply is repeated. */
  const server = createServer((request, response) => {
    const [status, body, headers] = replies.length > 1 ? replies.shift() : replies[0];
    asked.push(request.url);
    response.writeHead(status, headers);
    if (headers?.['content-length'] === undefined) response.end(body);
    else response.write(body, () => response.destroy());
  });

  before(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const endpoint = new URL(`http://127.0.0.1:${server.address().port}`);
    const deps = { env: CREDENTIALS, signal: new AbortController().signal, sleep: () => Promise.resolve() };
    bucket = new S3Bucket({ bucket: 'b', prefix: 'a&b/', endpoint, region: 'us-east-1', ...deps });
  });

  after(() => server.close().closeAllConnections());

  async function listed(...given: readonly Answer[]): Promise<readonly string[] | string> {
    [replies, asked] = [[...given], []];
    const names: string[] = [];
    try {
      for await (const { name } of bucket.list('log/')) names.push(name);
      return names;
    } catch (error) {
      return error.message;
    }
  }

  it('is listed through empty pages, throttling and a page that is cut short', async () => {
    const cut: Answer = [200, page(['2', '3'])[1].slice(0, -40)];
    const names = await listed(
      page(['1'], 'x+/='),
      refusal(503, 'SlowDown'),
      page([], 'y'),
      cut,
      page(['2', '3']),
    );
    expect(names).to.deep.equal(['log/1', 'log/2', 'log/3']);
    expect(asked[1]).to.equal('/b/?list-type=2&prefix=a%26b%2Flog%2F&continuation-token=x%2B%2F%3D');
  });

  for (const [what, reply, line] of [
    ['refuses', refusal(403, 'AccessDenied'), 'refuses LIST: 403 AccessDenied No way'],
    ['always throttles', refusal(503, 'SlowDown'), '503 SlowDown'],
    ['is in another region', [301, '', { 'x-amz-bucket-region': 'eu-west-1' }], 'give --region eu-west-1'],
    ['is a web server', [200, '<html></html>'], 'a list that is broken'],
    ['repeats its token', page([], 'x'), 'cannot be continued'],
    ['has no order', page(['2', '1']), 'out of order'],
  ] as const)
    it(`is never taken for empty if it ${what}`, async () => {
      expect(await listed(reply)).to.include(line);
    });

  it('lacks an object only by NoSuchKey, and gives none that is cut short', async () => {
    const got = (...given: readonly Answer[]): Promise<unknown> => {
      [replies, asked] = [[...given], []];
      return bucket.get('x').then(
        (bytes) => bytes?.toString(),
        ({ message }) => message,
      );
    };
    expect(await got(refusal(404, 'NoSuchKey'))).to.equal(undefined);
    expect(await got(refusal(404, 'NoSuchBucket'))).to.include('NoSuchBucket');
    expect(await got([200, 'wh', { 'content-length': 5 }], [200, 'whole'])).to.equal('whole');
  });
});
