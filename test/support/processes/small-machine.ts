/** Imitates a machine with little memory, on which Node.js gives half of the memory to its heap. */

const preloadOf = (mib: number): string => `
  import { syncBuiltinESMExports } from 'node:module';
  import os from 'node:os';
  os.totalmem = () => ${mib} * 2 ** 20;
  syncBuiltinESMExports();`;

/** The prefix of a program's command line. `node` replaces the Node.js that runs the tests. */
export function smallMachine(mib: number, node = process.execPath): readonly string[] {
  const preload = `data:text/javascript,${encodeURIComponent(preloadOf(mib))}`;
  const options = `NODE_OPTIONS=--max-old-space-size=${mib / 2} --import ${preload}`;
  return ['env', options, 'sh', '-c', 'shift && exec "$0" "$@"', node];
}
