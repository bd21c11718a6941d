/** Says in time that a certificate is about to expire. */

/** Enough time to order a new certificate. Operators who renew a month early never see the notice. */
const NOTICE_MS = 14 * 86_400_000;

/** The warning, or undefined if it is not due yet. `until` is the expiry date to display. */
export function expiryNotice(file: string, until: string, leftMs: number): string | undefined {
  if (leftMs >= NOTICE_MS) return undefined;
  const what = leftMs > 0 ? 'expires on' : 'expired on';
  return `the certificate in ${file} ${what} ${until}: put a new one in its place, or clients refuse to connect`;
}
