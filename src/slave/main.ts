/** `slave-server`: reads the settings, and starts a slave. */
import { openMemoryAccount } from '../common/memory/io/process-memory.ts';
import { packageVersion } from '../common/io/version.ts';

import { loadConfig } from '../common/config/io/command-line.ts';
import { refuseLittleMemory } from '../common/config/io/least-memory.ts';
import { stopMsOf } from '../common/config/slave-settings.ts';
import { withLocalSecret } from '../common/io/local-secret.ts';
import { createLog, writeAll } from '../common/io/log.ts';
import { runProgram } from '../common/io/process.ts';
import { unreachableComplaint } from './io/own-address.ts';
import { startSlave } from './io/slave-start.ts';

async function main(argv: readonly string[]): Promise<void> {
  // If a startup promise never settles, Node exits once its event loop is empty. That must not look like success.
  process.exitCode = 1;
  const config = loadConfig('slave-server', argv, process.env);
  refuseLittleMemory('slave-server', config);
  const complaint = await unreachableComplaint(config, argv);
  if (complaint !== undefined) {
    writeAll(2, `slave-server: ${complaint}\n`);
    process.exit(2);
  }
  const log = createLog({ format: config.logFormat, level: config.logLevel, name: config.id });
  openMemoryAccount(config.memoryLimitBytes);
  runProgram({
    name: 'slave-server',
    log,
    stopMs: stopMsOf(config),
    start: async (ending) =>
      startSlave({ config: withLocalSecret(config), version: packageVersion(), log, ending }),
  });
}

void main(process.argv.slice(2));
