import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';

import { expect } from 'chai';

import { type Certificate, expiryOf, followCertificate } from '../../../src/common/io/certificate.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { Authority } from '../../support/certificates.ts';

describe("a server's certificate", () => {
  let dir: string;

  before(() => (dir = mkdtempSync(join(tmpdir(), 'piazza-certificate-'))));
  after(() => rmSync(dir, { recursive: true }));

  it('may have been saved by PowerShell', () => {
    const { cert, key } = new Authority(dir).sign('server');
    const { validTo } = new X509Certificate(readFileSync(cert));
    for (const file of [cert, key])
      writeFileSync(file, `\ufeff${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`, 'utf16le');
    const expiries: number[] = [];
    const use = (certificate: Certificate): void => {
      createSecureContext(certificate);
      expiries.push(expiryOf(certificate));
    };
    followCertificate({ cert, key, ca: undefined }, use, createLog({ format: 'text', level: 'error' }));
    expect(expiries).to.deep.equal([Date.parse(validTo)]);
  });
});
