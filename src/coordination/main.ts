/** The executable `coordination-server`: reads the settings, opens the log and runs the server. */
import { openMemoryAccount } from '../common/memory/io/process-memory.ts';
import { loadConfig } from '../common/config/io/command-line.ts';
import { refuseLittleMemory } from '../common/config/io/least-memory.ts';
import { tuneCollector } from '../common/io/garbage.ts';
import { createLog } from '../common/io/log.ts';
import { hideSecretArguments, runProgram } from '../common/io/process.ts';
import { handoverMsOf } from './children/io/own-slaves.ts';
import { startWithSecret, withEarlierSlaves } from './children/io/slave-folders.ts';
import { startCoordinationServer } from './io/coordination-server.ts';
import { refuseListedGateway } from './io/own-address.ts';

const name = 'coordination-server';
const config = loadConfig(name, process.argv.slice(2), process.env);
refuseLittleMemory(name, config);
hideSecretArguments();
const log = createLog({ format: config.logFormat, level: config.logLevel });
openMemoryAccount(config.memoryLimitBytes);
tuneCollector();

runProgram({
  name,
  log,
  stopMs: handoverMsOf(config),
  start: async (ending) => {
    refuseListedGateway(config);
    return startWithSecret(withEarlierSlaves(config, log), (whole) =>
      startCoordinationServer(whole, { log, ending }),
    );
  },
});
