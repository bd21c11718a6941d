import { existsSync } from 'node:fs';

const path = process.env['NODE_24'] ?? '';

/** The program of the image's version of Node.js. Undefined if it is not installed. */
export const NODE_24 = existsSync(path) ? path : undefined;
