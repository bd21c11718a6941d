#!/usr/bin/env node
/** What each program and large thread is started as. It runs the bundle of the same name beside it. */
import { fileURLToPath } from 'node:url';

import { runBundle } from './code-cache.ts';

runBundle(fileURLToPath(import.meta.url).replace(/\.js$/, '.cjs'));
