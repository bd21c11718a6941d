/** The executable `piazza-client`: runs the command line with the real terminal, clock and files. */
import { main } from './real-world.ts';
import { run } from './run.ts';

void main('piazza-client', run);
