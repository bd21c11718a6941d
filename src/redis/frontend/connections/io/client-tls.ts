/**
 * TLS at the client ports. There are two kinds of handshake:
 *
 *     clients                   by this server's certificate, if it has one (`certificate.ts`)
 *     servers of the cluster    by the secret that they share (`cluster-secret.ts`)
 */
import { constants, X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls';

import { endsOf } from '../../../../common/address.ts';
import type { TlsRules } from '../../../../common/config/tls-settings.ts';
import { codeOf } from '../../../../common/util/thrown.ts';
import { type Certificate, expiryOf, followCertificate } from '../../../../common/io/certificate.ts';
import { type ClusterSecret, knowsSecret, SECRET_CIPHER } from '../../../../common/io/cluster-secret.ts';
import { throttleHandshakes } from '../../../../common/io/throttle/handshakes.ts';
import type { Log } from '../../../../common/io/log.ts';
import { RateLimitedLog } from '../../../../common/io/rate-limited-log.ts';
import type { Agreed, Encryption } from './tls-or-plain.ts';

/** The handshake timeout. It is generous, since clients may be far away and this server busy. */
const HANDSHAKE_MS_MAX = 10_000;

const MIN_VERSION = 'TLSv1.2';

/** The default ciphers: those of TLS 1.3, and the TLS 1.2 ciphers with forward secrecy. */
const CIPHERSUITES = 'TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256';
const CIPHERS = 'ECDHE+AESGCM:ECDHE+CHACHA20';

/**
 * The TLS options for a port shared by clients and servers. TLS 1.2 is always enabled, because servers use it with a
 * PSK cipher. To forbid TLS 1.2 for clients, all its other ciphers are disabled.
 */
function contextOf(rules: TlsRules): SecureContextOptions {
  const { passphrase, protocols = 'TLSv1.2 TLSv1.3', ciphers = CIPHERS, ciphersuites = CIPHERSUITES } = rules;
  // Replace `!` with `-`: cipher lists often contain `!PSK`, which would permanently exclude the servers' cipher.
  const older = protocols.includes('1.2') ? [ciphers.replaceAll('!', '-')] : [];
  return {
    minVersion: MIN_VERSION,
    maxVersion: protocols.includes('1.3') ? 'TLSv1.3' : 'TLSv1.2',
    ciphers: [ciphersuites, ...older, '-PSK', SECRET_CIPHER, '!aNULL'].join(':'),
    // A session ticket would let a client resume after its secret or certificate is no longer accepted.
    secureOptions: constants.SSL_OP_NO_TICKET,
    passphrase,
  };
}

/** The TLS options for a port that only clients use. */
function contextWithoutServers(rules: TlsRules): SecureContextOptions {
  const { protocols = MIN_VERSION, ciphers = CIPHERS, ciphersuites = CIPHERSUITES } = rules;
  return {
    ...contextOf(rules),
    minVersion: protocols.includes('1.2') ? MIN_VERSION : 'TLSv1.3',
    ciphers: [ciphersuites, ciphers, '!PSK', '!aNULL'].join(':'),
  };
}

export interface TlsSettings {
  readonly tlsCert: string | undefined;
  readonly tlsKey: string | undefined;
  readonly tlsClientCa: string | undefined;
  readonly tlsOnly: 'yes' | 'no';
  readonly tlsRules?: TlsRules;
}

type Certified = Pick<Server, 'setSecureContext'>;

export class ClientTls implements Encryption {
  readonly isRequired: boolean;
  /** Whether every client must present a certificate. */
  readonly isMutual: boolean;
  /** When the server's certificate expires, as a Unix time in ms. Undefined if there is no certificate. */
  expiresAt: number | undefined;
  /** A TLS server that does not listen, but is handed accepted connections. */
  readonly #server: Server;
  /** The callbacks of the handshakes in progress, by the connection's two addresses. */
  readonly #agreeing = new Map<string, Agreed>();
  readonly #others: Certified[] = [];
  readonly #context: SecureContextOptions;
  readonly #othersContext: SecureContextOptions;
  #certificate: Certificate | undefined;
  /** This server's certificate, and the CA certificate for its clients, if configured. */
  certificates: Readonly<Partial<Record<'server' | 'ca', X509Certificate | undefined>>> = {};

  /** @throws an Error with a message for a person if the certificate cannot be used. */
  constructor(secret: ClusterSecret, settings: TlsSettings, log: Log) {
    const { tlsCert: cert, tlsKey: key, tlsClientCa: ca, tlsOnly, tlsRules = {} } = settings;
    this.isRequired = cert === undefined ? tlsRules.isForServersOnly === true : tlsOnly === 'yes';
    this.#context = contextOf(tlsRules);
    this.#othersContext = contextWithoutServers(tlsRules);
    const mustProve = ca !== undefined;
    this.isMutual = mustProve && this.isRequired;
    this.#server = createServer({
      ...secret.listening,
      ...this.#context,
      handshakeTimeout: HANDSHAKE_MS_MAX,
      requestCert: mustProve,
      rejectUnauthorized: mustProve,
    });
    throttleHandshakes(this.#server, HANDSHAKE_MS_MAX);
    const complaints = new RateLimitedLog(log);
    const hint = cert === undefined ? '; this server has no --tls-cert' : '';
    this.#server
      .on('secureConnection', (encrypted) => this.#onAgreed(encrypted))
      .on('tlsClientError', (error, encrypted) => {
        // Port probes disconnect at once, and are not worth a warning.
        if (codeOf(error) !== 'ECONNRESET')
          complaints.warn(
            `no encrypted connection with ${encrypted.remoteAddress ?? 'a client'}: ${whyOf(error)}${hint}`,
          );
        encrypted.destroy();
      });
    if (cert === undefined || key === undefined) return;
    followCertificate({ cert, key, ca }, (certificate) => this.#show(certificate), log);
  }

  /**
   * A function that installs the certificate, and every renewal of it, at another port. Undefined without a
   * certificate.
   */
  get certify(): ((other: Certified) => void) | undefined {
    const certificate = this.#certificate;
    if (certificate === undefined) return undefined;
    return (other) => {
      this.#others.push(other);
      other.setSecureContext({ ...this.#othersContext, ...certificate });
    };
  }

  #show(certificate: Certificate): void {
    this.#server.setSecureContext({ ...this.#context, ...certificate });
    for (const other of this.#others) other.setSecureContext({ ...this.#othersContext, ...certificate });
    this.#certificate = certificate;
    this.certificates = { server: firstIn(certificate.cert), ca: firstIn(certificate.ca) };
    this.expiresAt = expiryOf(certificate);
  }

  begin(connection: Socket, agreed: Agreed): void {
    const ends = endsOf(connection);
    this.#agreeing.set(ends, agreed);
    connection.once('close', () => {
      if (this.#agreeing.get(ends) === agreed) this.#agreeing.delete(ends);
    });
    // A client that half-closes during the handshake has left.
    connection.allowHalfOpen = false;
    this.#server.emit('connection', connection);
  }

  #onAgreed(encrypted: TLSSocket): void {
    const ends = endsOf(encrypted);
    const agreed = this.#agreeing.get(ends);
    this.#agreeing.delete(ends);
    encrypted.allowHalfOpen = true;
    agreed?.(encrypted, knowsSecret(encrypted));
  }
}

/** Sets up TLS for the client ports. Returns undefined, meaning no TLS, if there is no cluster secret. */
export const clientTlsOf = (
  secret: ClusterSecret | undefined,
  settings: TlsSettings,
  log: Log,
): ClientTls | undefined => secret && new ClientTls(secret, settings, log);

/** OpenSSL's own phrase, such as "no shared cipher", without numbers around it. */
const whyOf = (error: Error & { readonly reason?: string }): string => error.reason ?? error.message;

/** The first certificate in the file, if any. OpenSSL accepts a CA file that contains none. */
function firstIn(file: Buffer | undefined): X509Certificate | undefined {
  try {
    return file && new X509Certificate(file);
  } catch {
    return undefined;
  }
}
