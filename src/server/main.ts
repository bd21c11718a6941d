#!/usr/bin/env node
/** The executable `piazza-server`: reads the settings, and runs a coordination server and a slave in one process. */
import { loadConfig } from '../common/config/io/command-line.ts';
import { createLog } from '../common/io/log.ts';
import { runProgram } from '../common/io/process.ts';
import { startMachine } from './io/machine.ts';

const name = 'piazza-server';
const config = loadConfig(name, process.argv.slice(2), process.env);
const log = createLog({ format: config.logFormat, level: config.logLevel });

runProgram({
  name,
  log,
  stopMs: config.drainTimeoutMs,
  start: (ending) => startMachine(config, { log, ending }),
});
