/** Asks an HTTP port, encrypted or not. The certificate is not looked at: who asks has made it. */
import { type IncomingMessage, request } from 'node:http';
import { request as requestSecurely } from 'node:https';

export interface Asking {
  readonly isSecure: boolean;
  readonly timeoutMs: number;
  /** Of the user `default`. */
  readonly password?: string | undefined;
  /** Left out: nothing is sent, and the request is a GET. */
  readonly json?: unknown;
}

/** Resolves with what is on the page, whatever its status. */
export function pageAt(place: string, { isSecure, timeoutMs, password, json }: Asking): Promise<string> {
  const options = {
    ...(password === undefined ? {} : { auth: `default:${password}` }),
    ...(json === undefined ? {} : { method: 'POST', headers: { 'content-type': 'application/json' } }),
    signal: AbortSignal.timeout(timeoutMs),
  };
  return new Promise((resolve, reject) => {
    const hear = (response: IncomingMessage): void => {
      let text = '';
      response
        .setEncoding('utf8')
        .on('data', (part: string) => (text += part))
        .on('error', reject)
        .on('end', () => resolve(text));
    };
    const asked = isSecure
      ? requestSecurely(`https://${place}`, { ...options, rejectUnauthorized: false }, hear)
      : request(`http://${place}`, options, hear);
    asked.on('error', reject).end(json === undefined ? undefined : JSON.stringify(json));
  });
}
