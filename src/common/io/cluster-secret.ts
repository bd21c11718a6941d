/**
 * The secret that all servers of a cluster share (`--secret-file`). It encrypts and authenticates the connections
 * between servers.
 *
 *     first line of the file ─► connections that this server opens
 *     every line             ─► connections that others open
 *
 * Connections use TLS 1.2 with a pre-shared key, so no certificates are needed. The file is read again when it changes.
 * So the secret can be replaced while the cluster runs: add the new one as a second line everywhere, then put it first
 * everywhere, then remove the old one. Connections that are open stay open.
 */
import { createHmac, hkdfSync } from 'node:crypto';
import { watchFile } from 'node:fs';
import type { ConnectionOptions, TLSSocket, TlsOptions } from 'node:tls';

import { messageOf } from '../util/thrown.ts';
import type { Log } from './log.ts';
import { secretLinesOf } from './secret-lines.ts';

const SECRET_CHARACTERS_MIN = 32;
const SECRETS_MAX = 8;
const LOOK_EVERY_MS = 1_000;
const KEY_BYTES = 32;
const IDENTITY_DIGITS = 8;

/**
 * The timeout of a TLS handshake, which can take seconds on an overloaded host. A shorter timeout would cause retries
 * that add to the load, so that the servers might never connect.
 */
export const HANDSHAKE_MS_MAX = 5_000;

/** Only a peer that knows the secret can use this cipher. */
export const SECRET_CIPHER = 'ECDHE-PSK-CHACHA20-POLY1305';

/** If P-384 is offered too, a listening Node.js chooses it, and a handshake takes six times as long. */
const CURVES = 'X25519:P-256';

const TLS = {
  ciphers: SECRET_CIPHER,
  minVersion: 'TLSv1.2',
  maxVersion: 'TLSv1.2',
  // Without a list, Node.js parses all its root certificates, which takes a tenth of a server's start.
  ca: [],
} satisfies TlsOptions;

interface SharedKey {
  /** The PSK identity: a public name that reveals nothing about the key. */
  readonly identity: string;
  readonly psk: Buffer;
}

interface Keys {
  readonly own: SharedKey;
  readonly accepted: readonly SharedKey[];
}

export class ClusterSecret {
  readonly file: string;
  #keys: Keys;

  /** @throws an Error with a user-facing message if the file holds no secret, or is world-readable. */
  constructor(file: string, log: Log) {
    this.file = file;
    this.#keys = keysIn(file);
    watchFile(file, { interval: LOOK_EVERY_MS, persistent: false }, () => {
      try {
        this.#keys = keysIn(file);
        log.info(
          `${file} has changed: the secret for new connections between servers is the one in its first line`,
        );
      } catch (error) {
        log.warn(`${file} has changed, but the old secret stays in use: ${messageOf(error)}`);
      }
    });
  }

  /** The TLS options for a link that this server opens. */
  get dialling(): ConnectionOptions {
    const { own } = this.#keys;
    // There are no certificates: whoever completes the handshake knows the secret.
    return { ...TLS, ecdhCurve: CURVES, pskCallback: () => own, checkServerIdentity: () => undefined };
  }

  /** The TLS options for links that others open. */
  get listening(): TlsOptions {
    const pskOf = (wanted: string): Buffer | undefined =>
      this.#keys.accepted.find(({ identity }) => identity === wanted)?.psk;
    return {
      ...TLS,
      handshakeTimeout: HANDSHAKE_MS_MAX,
      pskCallback: (_, identity) => pskOf(identity) ?? null, // eslint-disable-line eslint-js/no-restricted-syntax -- Node's own sign for "unknown".
    };
  }
}

/** Whether the other side of an encrypted connection has proved that it knows the secret. */
export const knowsSecret = (encrypted: TLSSocket): boolean => encrypted.getCipher().name === SECRET_CIPHER;

/** Loads the secret from `file`. Returns undefined if no file is configured. */
export const secretIn = (file: string | undefined, log: Log): ClusterSecret | undefined =>
  file === undefined ? undefined : new ClusterSecret(file, log);

function keysIn(file: string): Keys {
  const lines = secretLinesOf(file);
  const [first] = lines;
  const isLong = lines.every(({ length }) => length >= SECRET_CHARACTERS_MIN);
  if (first === undefined || !isLong || lines.length > SECRETS_MAX)
    throw new Error(
      `${file} must have a secret of ${SECRET_CHARACTERS_MIN} characters or more in each of its lines (${SECRETS_MAX} at most): ` +
        `"openssl rand -base64 32" makes one`,
    );
  return { own: keyOf(first), accepted: lines.map(keyOf) };
}

const keyOf = (secret: string): SharedKey => ({
  identity: `piazza-1-${createHmac('sha256', secret).update('name').digest('hex').slice(0, IDENTITY_DIGITS)}`,
  psk: Buffer.from(hkdfSync('sha256', secret, '', 'piazza link 1', KEY_BYTES)),
});
