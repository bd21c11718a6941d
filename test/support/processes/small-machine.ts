/** Imitates a machine with little memory, on which Node.js gives half of the memory to its heap. */
import { resolve } from 'node:path';

/** The prefix of a program's command line. `node` replaces the Node.js that runs the tests. */
export const smallMachine = (mib: number, node = process.execPath): readonly string[] => [
  'env',
  `TEST_MACHINE_MIB=${mib}`,
  `NODE_OPTIONS=--max-old-space-size=${mib / 2} --require "${resolve('test/support/processes/small-machine.cjs')}"`,
  ...['sh', '-c', 'shift && exec "$0" "$@"', node],
];
