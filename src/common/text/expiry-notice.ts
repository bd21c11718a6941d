/** The advance warning that a TLS certificate is about to expire. */

/**
 * How early the warning begins: in time to get a new certificate, but after the usual renewal a month before expiry.
 */
const NOTICE_MS = 14 * 86_400_000;

/** The warning, or undefined if it is not due yet. `until` is the expiry date to display. */
export function expiryNotice(file: string, until: string, leftMs: number): string | undefined {
  if (leftMs >= NOTICE_MS) return undefined;
  const what = leftMs > 0 ? 'expires on' : 'expired on';
  return `the certificate in ${file} ${what} ${until}: put a new one in its place, or clients refuse to connect`;
}
