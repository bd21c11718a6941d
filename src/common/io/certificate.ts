/** The certificate that a server shows its clients (`--tls-cert`). Its files are read again when they change. */
import { X509Certificate } from 'node:crypto';
import { readFileSync, watchFile } from 'node:fs';

import { expiryNotice } from '../text/expiry-notice.ts';
import { codeOf, messageOf } from '../util/thrown.ts';
import type { Log } from './log.ts';
import { decodeText } from './plain-text.ts';

const LOOK_EVERY_MS = 1_000;
const DAY_MS = 86_400_000;

export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
  /** The CA that signs client certificates. Undefined if clients need no certificate. */
  readonly ca: string | undefined;
}

/** What the files contain. */
export interface Certificate {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly ca: Buffer | undefined;
}

/**
 * Calls `use` with the certificate, and again with each replacement. If `use` throws, the previous certificate stays.
 *
 * @throws an Error with a user-facing message if the first certificate cannot be used.
 */
export function followCertificate(
  files: CertificateFiles,
  use: (certificate: Certificate) => void,
  log: Log,
): void {
  let validTo = read(files, use);
  const noteExpiry = (): void => {
    const notice = expiryNotice(files.cert, validTo, Date.parse(validTo) - Date.now());
    if (notice !== undefined) log.warn(notice);
  };
  const readAgain = (): void => {
    try {
      validTo = read(files, use);
      log.info(`clients that connect from now on are shown the new certificate in ${files.cert}`);
      noteExpiry();
    } catch (error) {
      log.warn(`the old certificate stays in use: ${messageOf(error)}`);
    }
  };
  noteExpiry();
  setInterval(noteExpiry, DAY_MS).unref();
  let reading: NodeJS.Timeout | undefined;
  for (const file of [files.cert, files.key, files.ca])
    if (file !== undefined)
      watchFile(file, { interval: LOOK_EVERY_MS, persistent: false }, () => {
        // Wait before reloading, because the certificate file and the key file are not replaced at the same instant.
        clearTimeout(reading);
        reading = setTimeout(readAgain, LOOK_EVERY_MS).unref();
      });
}

/** When the certificate expires, in milliseconds since 1970. */
export const expiryOf = ({ cert }: Certificate): number => Date.parse(new X509Certificate(cert).validTo);

/** Reads the files and passes them to `use`. Returns the certificate's expiry date, in OpenSSL's format. */
function read({ cert, key, ca }: CertificateFiles, use: (certificate: Certificate) => void): string {
  try {
    const shown = pemIn(cert);
    use({ cert: shown, key: pemIn(key), ca: ca === undefined ? undefined : pemIn(ca) });
    return new X509Certificate(shown).validTo;
  } catch (error) {
    const isOther = codeOf(error) === 'ERR_OSSL_X509_KEY_VALUES_MISMATCH';
    const why = isOther ? `${key} is the key of another certificate` : messageOf(error);
    throw new Error(`the certificate in ${cert} cannot be used: ${why}`, { cause: error });
  }
}

const pemIn = (file: string): Buffer => Buffer.from(decodeText(readFileSync(file)));
