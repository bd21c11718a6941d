/** Prepares a process for bundled tests. Mocha loads this file first. */
import { config, util } from 'chai';

// Stack traces name the source files.
process.setSourceMapsEnabled(true);

// Chai would compare two buffers with a function call for each byte.
config.deepEqual = (left: unknown, right: unknown): boolean =>
  Buffer.isBuffer(left) && Buffer.isBuffer(right) ? left.equals(right) : util.eql(left, right);

// Some tests fork programs that are written in TypeScript, and a fork inherits these options.
process.execArgv = ['--import', 'tsx'];
