/** The TLS settings for client connections, shared by all server programs. */
import type { Settings } from './setting.ts';

/**
 * TLS settings that exist only as Redis directives of `piazza-server`. They do not affect connections between servers.
 */
export interface TlsRules {
  /** The passphrase of the private key. */
  readonly passphrase?: string | undefined;
  /** The allowed versions, such as `TLSv1.2 TLSv1.3`. */
  readonly protocols?: string | undefined;
  /** `ciphers` is for TLS 1.2 and `ciphersuites` for TLS 1.3, both in OpenSSL's syntax. */
  readonly ciphers?: string | undefined;
  readonly ciphersuites?: string | undefined;
  /** Set if only other servers may use the TCP port. Clients must use the Unix socket. */
  readonly isForServersOnly?: boolean;
}

export const tlsSettings = {
  tlsCert: {
    kind: 'text',
    form: 'path',
    isOptional: true,
    option: 'tls-cert',
    group: 'Security',
    what: 'server certificate file (PEM); enables TLS for clients',
    why: 'It must be valid for the names that clients use, and is reloaded when the file changes. It needs --secret-file.',
  },
  tlsKey: {
    kind: 'text',
    form: 'path',
    isOptional: true,
    option: 'tls-key',
    group: 'Security',
    what: 'private key file (PEM) of --tls-cert',
    why: "Only the server's user should be able to read it.",
  },
  tlsClientCa: {
    kind: 'text',
    form: 'path',
    isOptional: true,
    option: 'tls-client-ca',
    group: 'Security',
    what: 'CA certificate file (PEM) to verify clients with (mutual TLS)',
    why: 'Clients without a certificate are then refused.',
  },
  tlsOnly: {
    kind: 'choice',
    option: 'tls-only',
    group: 'Security',
    choices: ['yes', 'no'],
    preset: 'yes',
    what: 'whether clients without TLS are refused, if there is a --tls-cert',
    why: 'With no, each port accepts both, for a migration.',
  },
} as const satisfies Settings;
