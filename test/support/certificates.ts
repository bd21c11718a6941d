/** An authority and the certificates that it signs, as files. They are valid for every address that tests use. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const ADDRESSES = ['127.0.0.1', '127.0.0.2', '127.0.0.3', '10.0.0.1', '10.0.0.2', '10.0.0.3'];
const NAMES = `subjectAltName=DNS:localhost,${ADDRESSES.map((address) => `IP:${address}`).join()}`;

export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

export class Authority {
  readonly files: CertificateFiles;
  readonly #dir: string;

  constructor(dir: string, name = 'authority') {
    this.#dir = dir;
    this.files = this.#make(name);
  }

  /** Replaces the files if they exist. `days`: how long it is valid. `host`: the only name that it is valid for. */
  sign(name: string, days = 100, host?: string): CertificateFiles {
    const { cert, key } = this.files;
    const names = host === undefined ? NAMES : `subjectAltName=DNS:${host}`;
    return this.#make(name, ['-CA', cert, '-CAkey', key, '-addext', names, '-days', `${days}`]);
  }

  #make(name: string, options: readonly string[] = []): CertificateFiles {
    const [cert, key] = [join(this.#dir, `${name}.crt`), join(this.#dir, `${name}.key`)];
    const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];
    const files = ['-keyout', key, '-out', cert];
    execFileSync('openssl', ['req', '-x509', ...kind, ...files, '-subj', `/CN=${name}`, ...options], {
      stdio: 'pipe',
    });
    return { cert, key };
  }
}
