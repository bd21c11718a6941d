/** Prepares a process for bundled tests. Mocha loads this file first. */

// Stack traces name the source files.
process.setSourceMapsEnabled(true);

// Some tests fork programs that are written in TypeScript, and a fork inherits these options.
process.execArgv = ['--import', 'tsx'];
