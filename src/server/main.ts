/** The executable `piazza-server`: reads the settings, and runs a coordination server and a slave in one process. */
import { openMemoryAccount } from '../common/memory/io/process-memory.ts';
import { endWith } from '../common/config/io/command-line.ts';
import { refuseLittleMemory } from '../common/config/io/least-memory.ts';
import { hideSecretArguments, runProgram } from '../common/io/process.ts';
import { messageOf } from '../common/util/thrown.ts';
import { stopMsOf } from '../common/config/slave-settings.ts';
import { readServerCommandLine } from './config/io/command-line.ts';
import { DAEMON_ENV, daemonize, takeDaemonMark } from './io/daemon.ts';
import { logFileComplaint, logOf } from './io/log-file.ts';
import { startMachine } from './io/machine.ts';
import { announceFailure } from './io/readiness.ts';
import { isDaemonWanted } from './io/service.ts';
import { localComplaints } from './local/complaints.ts';
import { LocalCluster } from './local/io/cluster.ts';

const name = 'piazza-server';
const isDaemon = takeDaemonMark();
const outcome = readServerCommandLine(process.argv.slice(2), process.env);
if (outcome.kind !== 'setup') endWith(name, outcome);
hideSecretArguments();
const { setup, input, file } = outcome;
const { config, redis, passedOver, warnings } = setup;
const complaints = localComplaints(setup, file !== undefined || input !== undefined);
if (complaints.length > 0) endWith(name, { kind: 'complaints', complaints });
const complaint = logFileComplaint(config);
if (complaint !== undefined) endWith(name, { kind: 'complaints', complaints: [complaint] });
refuseLittleMemory(name, config);
if (isDaemonWanted(redis) && !isDaemon) void daemonize(input).then((status) => process.exit(status));
else serve();

function serve(): void {
  const log = logOf(config);
  if (passedOver.size > 0)
    log.info(`these directives have no effect here: ${[...passedOver.keys()].join(' ')}`);
  for (const warning of warnings) log.warn(warning);

  openMemoryAccount(config.memoryLimitBytes);
  runProgram({
    name,
    log,
    stopMs: stopMsOf(config),
    inheritance: { input, env: isDaemon ? DAEMON_ENV : undefined },
    start: (ending) => {
      if (config.local !== 'no')
        return Promise.resolve(new LocalCluster(config, process.argv.slice(2), log).start(ending));
      const fail = (why: string): never => {
        announceFailure(setup, why);
        return ending.fail(why);
      };
      return startMachine(setup, { file, log, ending: { ...ending, fail } }).catch((error: unknown) => {
        announceFailure(setup, messageOf(error));
        throw error;
      });
    },
  });
}
