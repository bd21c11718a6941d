#!/usr/bin/env node
/** What each program and large thread is started as. It runs the bundle of the same name beside it. */
import { createRequire, Module } from 'node:module';
import { fileURLToPath } from 'node:url';

import { runBundle } from './code-cache.ts';

// yargs is an ES module. Where Node is told not to `require` those, the bundle finds it loaded.
if (!process.features.require_module) {
  const require = createRequire(import.meta.url);
  const file = require.resolve('yargs');
  const { default: exports } = await import('yargs');
  require.cache[file] = Object.assign(new Module(file), { exports, loaded: true });
}

runBundle(fileURLToPath(import.meta.url).replace(/\.js$/, '.cjs'));
