/** The lines that the README and the manual have for several machines. */
import { readFileSync } from 'node:fs';

import type { Lines } from './processes/three-machines.ts';

export function readmeLines(): Lines & { readonly machine: string } {
  const readme = readFileSync('README.md', 'utf8');
  const [secret = ''] = /\(umask 077.*/.exec(readme) ?? [];
  const manual = readFileSync('docs/deploying.md', 'utf8');
  const [servers = '', coordination = '', slave = ''] = blockBelow('### Separate programs', manual);
  const [machine = ''] = blockBelow('### On three machines', readme);
  return { secret, servers, coordination, slave, machine };
}

const blockBelow = (heading: string, page: string): readonly string[] =>
  (page.split(`${heading}\n`)[1]?.split('```')[1] ?? '').trim().split('\n');
