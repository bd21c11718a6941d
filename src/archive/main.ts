/** The executable `piazza-archive`: continuous backup, and recovery to any second. */
import { main } from '../cli/real-world.ts';
import { runCommandLine } from './io/command-line.ts';

void main('piazza-archive', runCommandLine);
