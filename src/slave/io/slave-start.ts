/** Starts a slave: opens its data directory, recovers its state, and creates the `SlaveProcess`. */
import { randomBytes } from 'node:crypto';

import { secretIn } from '../../common/io/cluster-secret.ts';
import { tuneCollector } from '../../common/io/garbage.ts';
import { restoreNames } from '../../common/io/dns-cache-file.ts';
import { mapBytesMax } from '../../common/io/resources.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { CrashRecorder } from '../quarantine/io/crash-recorder.ts';
import { MetadataLogReplica } from './metadata-log-replica.ts';
import { HeartbeatSender } from './heartbeat-sender.ts';
import type { RunningSlave, SlaveOptions } from './running-slave.ts';
import { SlaveProcess } from './slave-process.ts';
import { failureLine } from './store-identity.ts';
import { type Opening, openOrReplace } from './store/store-opening.ts';

const NONCE_BYTES = 12;

/**
 * Resolves when the slave is listening and has begun to look for a coordination server. Rejects with a message for the
 * operator.
 */
export async function startSlave(options: SlaveOptions): Promise<RunningSlave> {
  const { config, log, ending } = options;
  const secret = secretIn(config.secretFile, log);
  restoreNames(config.dir, log);
  const storeBytesMax = mapBytesMax();
  if (config.storage !== 'memory' && storeBytesMax !== undefined)
    log.warn(
      `the address space is limited (ulimit -v, LimitAS), so the disk counts as full when the store nears ${bytesText(storeBytesMax)}. Limit its memory instead (MemoryMax)`,
    );
  const started: { slave?: SlaveProcess } = {};
  const heartbeatSender = new HeartbeatSender({
    onTurn: () => started.slave?.lookAround(),
    onUnknown: () => started.slave?.registerAfresh(),
    onFailure: (error) =>
      ending.fail(`this slave can no longer send heartbeats: ${error.message}. Start it again`),
  });
  await heartbeatSender.started();
  tuneCollector();
  const events: Opening['events'] = {
    onFailure: (error) => {
      if (started.slave === undefined) ending.fail(failureLine(options, error));
      else started.slave.fail(error);
    },
    onChecked: (trouble) =>
      trouble === undefined
        ? log.info(`the tables in ${config.dir} are checked`)
        : log.warn(`the check of the tables in ${config.dir} is left to the scrub: ${trouble}`),
    onDamage: (why) => started.slave?.onDamage(why),
    onLogDamage: (why) => {
      log.warn(
        `in ${config.dir}, ${why}: a checkpoint will replace the damaged part of the log. Check the disk`,
      );
      started.slave?.onDamage(why, 'log-damaged');
    },
    onFull: (isFull) =>
      log.warn(
        isFull
          ? `the disk of ${config.dir} is full: writes wait until there is space`
          : `the disk of ${config.dir} has space again`,
      ),
    onSpareError: (why) =>
      log.warn(`this slave may not start on a full disk, since it has no spare files: ${why}`),
    isBehind: () => started.slave?.isBehind === true,
  };
  const nonce = randomBytes(NONCE_BYTES).toString('hex');
  const { store, taken, state } = await openOrReplace(options, { nonce, events });
  heartbeatSender.recordIn(new CrashRecorder(state.quarantine, config, log));
  const metadataLog =
    config.storage === 'memory'
      ? undefined
      : await MetadataLogReplica.open(config.dir, { log, onFailure: (error) => started.slave?.fail(error) });
  const slave = new SlaveProcess(options, { store, taken, state, secret, metadataLog }, heartbeatSender);
  started.slave = slave;
  await slave.start();
  return slave;
}
