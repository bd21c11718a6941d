/** Says in time that a certificate is about to expire. */

/** Enough to order another one. Those who renew theirs a month early never hear of it. */
const NOTICE_MS = 14 * 86_400_000;

/** Undefined if there is time left. `until` is for people. */
export function expiryNotice(file: string, until: string, leftMs: number): string | undefined {
  if (leftMs >= NOTICE_MS) return undefined;
  const what = leftMs > 0 ? 'expires on' : 'expired on';
  return `the certificate in ${file} ${what} ${until}: put a new one in its place, or clients refuse to connect`;
}
