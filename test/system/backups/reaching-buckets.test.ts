/** `piazza-archive` finds its way to a bucket as the tools of AWS do. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { profileOf } from '../../../src/archive/io/s3/profile.ts';
import { archiveAt, type BucketArgs } from '../../../src/archive/io/options.ts';
import { proxyFor } from '../../../src/archive/io/s3/proxy.ts';
import { MockAws } from '../../support/archive/mock-aws.ts';
import { BUCKET, CREDENTIALS } from '../../support/archive/programs.ts';
import { Authority } from '../../support/certificates.ts';

describe('the way to a bucket', () => {
  const plain = new MockAws();
  let dir: string, authority: Authority, secure: MockAws, proxyUrl: string;
  let proxied: string[];

  /** Whatever is asked of this proxy, it connects only to the two mocks. */
  const proxy = createServer((asked, reply) => {
    const { method, headers, url } = asked;
    proxied.push(`${method} ${new URL(url).host}`);
    const onward = request(plain.endpoint + new URL(url).pathname, { method, headers });
    asked.pipe(onward).on('response', (response) => response.pipe(reply.writeHead(response.statusCode)));
  }).on('connect', ({ url }, socket) => {
    proxied.push(`CONNECT ${url}`);
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    const onward = connect(Number(new URL(secure.endpoint).port), '127.0.0.1');
    socket.on('error', () => onward.destroy()).pipe(onward.on('error', () => socket.destroy()));
    onward.pipe(socket);
  });

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-buckets-'));
    authority = new Authority(dir);
    const { key, cert } = authority.sign('s3');
    secure = new MockAws({ key: readFileSync(key), cert: readFileSync(cert) });
    await Promise.all([plain.start(), secure.start(), once(proxy.listen(0, '127.0.0.1'), 'listening')]);
    proxyUrl = `http://127.0.0.1:${proxy.address().port}`;
  });

  beforeEach(() => (proxied = []));

  afterEach(() => {
    for (const name of ['HTTP_PROXY', 'HTTPS_PROXY', 'NO_PROXY']) Reflect.deleteProperty(process.env, name);
  });

  after(async () => {
    proxy.close().closeAllConnections();
    await Promise.all([plain.kill(), secure.kill()]);
    rmSync(dir, { recursive: true });
  });

  async function put(args: BucketArgs, variables: object = {}): Promise<string> {
    const env = { ...process.env, ...CREDENTIALS, ...variables };
    const world = { env, signal: new AbortController().signal, sleep: () => Promise.resolve() };
    try {
      const { bucket } = archiveAt(`s3://${BUCKET}`, args, { ...world, complain: expect.fail });
      await bucket.put('x', Buffer.from('x'));
      return 'stored';
    } catch (error) {
      return error.message;
    }
  }

  it('trusts a private authority that an option, a variable or the profile names, and else says so', async () => {
    const [{ endpoint }, { cert }] = [secure, authority.files];
    const config = join(dir, 'config');
    writeFileSync(config, `\uFEFF[default]\r\nca_bundle = ${cert}\r\nendpoint_url = ${endpoint}\r\n`);
    expect(await put({ endpoint, 'ca-bundle': cert })).to.equal('stored');
    expect(await put({ endpoint }, { AWS_CA_BUNDLE: cert })).to.equal('stored');
    expect(await put({}, { AWS_CONFIG_FILE: config })).to.equal('stored');
    expect(await put({ endpoint })).to.include('name that in AWS_CA_BUNDLE or --ca-bundle');
    expect(await put({ endpoint, 'ca-bundle': config })).to.include('has no certificate in PEM form');
  });

  it("prefers the endpoint for S3 in the profile's services, and ignores those of other services", async () => {
    const config = join(dir, 'config');
    const dead = 'endpoint_url = http://127.0.0.1:1';
    const lines = ['[default]', 'services = local', dead, '[services  local]', 's3 =  # ours'];
    writeFileSync(
      config,
      [...lines, `  endpoint_url = ${plain.endpoint}`, 'sts =', `  ${dead}`].join('\r\n'),
    );
    expect(await put({}, { AWS_CONFIG_FILE: config })).to.equal('stored');
    expect(plain.urls.splice(0)).to.have.length(1);
  });

  it('follows a profile that PowerShell has saved, however its heading is spelled', () => {
    const config = join(dir, 'config');
    const env = { AWS_PROFILE: 'p', AWS_CONFIG_FILE: config, AWS_SHARED_CREDENTIALS_FILE: '/dev/null' };
    for (const heading of ['[profile p]', '[p]', '[ profile  p ]# ours', '[profile "p"]', "[profile 'p']"]) {
      writeFileSync(config, `\uFEFF${heading}\r\nendpoint_url = ${plain.endpoint}\r\n`, 'utf16le');
      expect(profileOf(env).get('endpoint_url'), heading).to.equal(plain.endpoint);
    }
    expect(() => profileOf({ AWS_CONFIG_FILE: dir })).to.throw('file of AWS cannot be read');
  });

  it('leads through HTTPS_PROXY', async () => {
    process.env['HTTPS_PROXY'] = proxyUrl;
    expect(await put({ endpoint: 'https://10.0.0.1', 'ca-bundle': authority.files.cert })).to.equal('stored');
    expect(proxied).to.deep.equal(['CONNECT 10.0.0.1:443']);
  });

  it('leads past the proxy to what NO_PROXY covers, and to this machine', () => {
    const env = {
      http_proxy: 'proxy:3128',
      ALL_PROXY: 'socks5://a',
      NO_PROXY: 'corp.test, .b.test,c:9,10.0.0.0/8',
    };
    const direct = ['minio.corp.test:9000', 'corp.test', 'a.b.test', 'c:9', '10.1.2.3', '127.0.0.1', '[::1]'];
    const ways = (hosts: string[]) => hosts.map((host) => proxyFor(new URL(`http://${host}`), env));
    expect(new Set(ways(direct))).to.deep.equal(new Set(['']));
    expect(new Set(ways(['acorp.test', 'c:8', '11.0.0.1']))).to.deep.equal(new Set(['http://proxy:3128']));
    expect(proxyFor(new URL('https://s3.test'), env)).to.equal('');
  });

  it("has the bucket in the host's name or in the path", async () => {
    process.env['HTTP_PROXY'] = proxyUrl;
    for (const style of ['virtual', 'path'])
      expect(await put({ endpoint: 'http://s3.test', 'addressing-style': style })).to.equal('stored');
    expect(plain.urls).to.deep.equal([`${BUCKET}.s3.test/x`, `s3.test/${BUCKET}/x`]);
  });

  it("does not show the password of a proxy's bad URL", async () => {
    process.env['HTTP_PROXY'] = 'socks5://me:sesame@127.0.0.1:1';
    expect(await put({ endpoint: 'http://s3.test' }))
      .to.include('HTTP_PROXY must be a URL')
      .and.not.include('sesame');
  });
});
