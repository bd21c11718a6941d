/**
 * Serves the built files of the dashboard, including its laboratory page (`/lab`).
 *
 * Each file is read and compressed on first request, and then cached. Compression runs in another thread, because the
 * largest file would block the event loop long enough for a leader to be deposed.
 */
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

import { type HttpRoute, send, sendText } from './server.ts';

const TYPES: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
};

/** The Content Security Policy. It also ensures that the pages load nothing from other hosts. */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "worker-src 'self'",
  "style-src 'self'",
  "connect-src 'self'",
  'img-src data:',
  "frame-ancestors 'none'",
  "base-uri 'none'",
].join('; ');

/** File names by URL path. At `/`, only browsers get the file; other clients are served by the route `otherwise`. */
const FILES: ReadonlyMap<string, string> = new Map([
  ['/', 'index.html'],
  ['/lab', 'lab.html'],
  ...[
    'style.css',
    'ring.js',
    'charts.js',
    'data.js',
    'tree.css',
    'tree.js',
    'reports.js',
    'lab.css',
    'lab.js',
    'world.js',
  ].map((name) => [`/${name}`, name] as const),
]);

export function dashboardFiles(folder: URL, otherwise: HttpRoute): ReadonlyMap<string, HttpRoute> {
  const kept = new Map<string, Promise<Buffer | undefined>>();
  const read = async (name: string): Promise<Buffer | undefined> => {
    try {
      return await promisify(gzip)(await readFile(new URL(name, folder)), { level: 9 });
    } catch {
      kept.delete(name);
      return undefined; // The file was not built.
    }
  };
  const compressed = (name: string): Promise<Buffer | undefined> => {
    const file = kept.get(name) ?? read(name);
    kept.set(name, file);
    return file;
  };
  const routeTo =
    (path: string, name: string): HttpRoute =>
    async (request, response) => {
      if (path === '/' && !isBrowser(request)) return otherwise(request, response);
      const file = await compressed(name);
      if (file === undefined) return sendText(response, 404, `${name} is missing: run "npm run build"`);
      response.setHeader('content-encoding', 'gzip').setHeader('content-security-policy', POLICY);
      send(response, 200, TYPES[name.split('.').at(-1) ?? ''] ?? 'application/octet-stream', file);
    };
  return new Map([...FILES].map(([path, name]) => [path, routeTo(path, name)]));
}

const isBrowser = ({ headers }: IncomingMessage): boolean => headers.accept?.includes('text/html') === true;
