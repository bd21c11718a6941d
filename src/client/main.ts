#!/usr/bin/env node
/** The executable `piazza-client`: runs the command line with the real terminal, clock and files. */
import { main } from './cli/real-world.ts';
import { run } from './cli/run.ts';

await main('piazza-client', run);
