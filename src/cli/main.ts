#!/usr/bin/env node
/** The executable `piazza-client`: runs the command line with the real terminal, clock and files. */
import { main } from './real-world.ts';
import { run } from './run.ts';

await main('piazza-client', run);
