/** How the connections of clients are encrypted: the settings are the same for both servers. */
import type { Settings } from './setting.ts';

/** What only the directives of Redis say, at `piazza-server`. None of it concerns the connections between servers. */
export interface TlsRules {
  /** That of the private key. */
  readonly passphrase?: string | undefined;
  /** Such as `TLSv1.2 TLSv1.3`. */
  readonly protocols?: string | undefined;
  /** For TLS 1.2 and for TLS 1.3, as OpenSSL takes them. */
  readonly ciphers?: string | undefined;
  readonly ciphersuites?: string | undefined;
  /** Clients have a Unix socket, and cannot use TCP at all. */
  readonly isForServersOnly?: boolean;
}

export const tlsSettings = {
  tlsCert: {
    kind: 'text',
    form: 'path',
    isOptional: true,
    option: 'tls-cert',
    group: 'Network',
    what: 'file with the certificate that clients are shown, in PEM; connections with clients are then encrypted',
    why: 'It must be valid for the names and addresses at which clients reach this server. It is read again when the file changes, and no connection is lost. It needs --secret-file, since the same data also travels between servers.',
  },
  tlsKey: {
    kind: 'text',
    form: 'path',
    isOptional: true,
    option: 'tls-key',
    group: 'Network',
    what: 'file with the private key of --tls-cert, in PEM',
    why: 'Only the user of this server should be able to read it.',
  },
  tlsClientCa: {
    kind: 'text',
    form: 'path',
    isOptional: true,
    option: 'tls-client-ca',
    group: 'Network',
    what: 'file with the authority that must have signed the certificates of clients, in PEM',
    why: 'Clients need no certificate by default. With this file, those without one are refused.',
  },
  tlsOnly: {
    kind: 'choice',
    option: 'tls-only',
    group: 'Network',
    choices: ['yes', 'no'],
    preset: 'yes',
    what: 'whether clients that do not use TLS are refused, if there is a --tls-cert',
    why: 'A client that was forgotten would go on sending everything in plain text, and nobody would notice. no is for the time in which clients are changed over, since each port takes both.',
  },
} as const satisfies Settings;
