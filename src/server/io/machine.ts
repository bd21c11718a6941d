/**
 * Starts one `piazza-server` (a "machine" of the cluster): a slave in the main thread, and a coordination server in a
 * worker thread.
 *
 *     clients ─► the slave's port ─► gateway ─┬─ this machine owns the key ─► the local slave
 *                                             ├─ another one does ──────────► its slave
 *                                             └─ PIAZZA …, users, functions ─► the coordination thread
 */

import { join } from 'node:path';

import { stopMsOf } from '../../common/config/slave-settings.ts';
import { dialHost } from '../../common/address.ts';
import { isLoadingAt } from '../../common/dump-load.ts';
import type { Findings } from '../../common/config/relations.ts';
import { slaveId } from '../../common/ids.ts';
import { Bug } from '../../common/invariant.ts';
import { restoreNames } from '../../common/io/dns-cache-file.ts';
import type { Log } from '../../common/io/log.ts';
import { type Ending, type Running, say } from '../../common/io/process.ts';
import { packageVersion } from '../../common/io/version.ts';
import { messageOf } from '../../common/util/thrown.ts';
import type { OwnEntry } from '../../coordination/io/own-address.ts';
import { startSlave } from '../../slave/io/slave-start.ts';
import { OtherSlave } from '../../slave/io/store-identity.ts';
import type { MainFile } from '../config/io/command-line.ts';
import { type Setup, withSavePoints } from '../config/setup.ts';
import { DISTANCES, findingsOf, hostOf, type Parts, partsOf } from '../parts.ts';
import { noteStop } from '../loading/io/later-files.ts';
import { findRedisFiles, redisFilesOf } from '../loading/io/redis-files.ts';
import { Saves } from '../saving/io/saves.ts';
import { refuseTakenPort } from './binding.ts';
import { refuseNodeOfSeveral } from './cluster-node.ts';
import { CoordinationThread } from './coordination-thread.ts';
import { openEntrances } from './listeners.ts';
import { keepClientsOut, untilLoaded } from './dump-wiring.ts';
import { logGreeting } from './banner.ts';
import { correctId, homeOf, settle } from './home.ts';
import { refuseSecondCluster } from './lone-machine.ts';
import { findPlace } from './place.ts';
import { writeProbeFile } from './probe-file.ts';
import { withQuietStart } from './quiet-start.ts';
import { announceReadiness } from './readiness.ts';
import { Service } from './service.ts';
import { applySettings } from './shown-settings.ts';
import { stopMachine } from './stopping.ts';
import { redis8PathOf } from '../loading/io/dump-loading.ts';

interface MachineDeps {
  /** The `redis.conf`, if the server was started with one. */
  readonly file: MainFile | undefined;
  readonly log: Log;
  readonly ending: Ending;
}

/** Rejects with a message for the user if it cannot start. */
export async function startMachine(setup: Setup, { file, log, ending }: MachineDeps): Promise<Running> {
  refuseNodeOfSeveral(setup);
  const service = new Service(setup.redis, log);
  restoreNames(join(homeOf(setup.config), 'slave'), log);
  const { entry, hosts, onJoined } = await findPlace(setup, log);
  const [bind, ...otherHosts] = hosts;
  const config = { ...setup.config, bind };
  const home = homeOf(config);
  // Check the port before looking for Redis data files to load. The Redis that this server replaces may still hold the
  // port, and be writing its final dump, which would be missed, or look older than our store.
  await refuseTakenPort(hostOf(config, entry), config.port);
  const found = await findRedisFiles(setup, home);
  const machine = settle(config, entry);
  const parts = partsOf(config, machine);
  heed(findingsOf(config, parts), log);
  await refuseSecondCluster(config, { entry: machine.entry, metadataLogDir: parts.coordination.dir });

  const files = redisFilesOf(found, home);
  const inForce = withSavePoints(setup, found.path !== undefined);
  const { redis } = inForce;
  const machines = Math.max(1, config.servers.length);
  const saves = new Saves({ places: { ...redis, home, dir: files.dir }, redis, machines, log });
  const beside = slaveId(machine.id);
  const redis8Origin = config.redis8Origin ?? (await redis8PathOf(files));
  const listed: Parts['coordination'] & OwnEntry = {
    ...parts.coordination,
    listedHost: entry?.host,
    redis8Origin,
  };
  const coordination = await CoordinationThread.start({ config: listed, beside }, ending);
  const { httpPort, sentinelPort = 0 } = coordination.ports;
  const slave = await startSlaveOf({ config, machine, parts, coordination, files, saves }, { log, ending });
  void slave.served.then(onJoined);
  const stopping = new AbortController();
  const { signal } = stopping;
  const started = { config: parts.slave, slave, coordination, home, files, saves, machines, signal, log };
  keepClientsOut(started);
  const { host } = parts.slave;
  applySettings(inForce, {
    ...slave.clients,
    host,
    log,
    file,
    home,
    coordination,
    dir: files.dir,
    live: saves.live,
  });
  logGreeting(setup, { host, port: slave.port, httpPort, redisVersion: coordination.redisVersion }, log);
  await openEntrances(slave.clients.server, [host, ...otherHosts], setup);
  service.started();
  writeProbeFile(parts.coordination.host, httpPort, config.tlsCert !== undefined, log);
  const loaded = untilLoaded(started).catch((error: unknown) => onLoadFailure(error, signal, ending));
  const mayLoad = files.areExpected || isLoadingAt(coordination.dump, machine.id);
  // With several machines and nothing to load, report ready at once: commands wait for the other machines.
  const served = config.servers.length > 1 && !mayLoad ? Promise.resolve() : loaded;
  void served.then(() => {
    if (signal.aborted) return;
    say(`ready port=${slave.port} sentinel-port=${sentinelPort} http-port=${httpPort}`);
    service.ready();
  });
  void loaded.then(() => signal.aborted || announceReadiness(setup, log));
  return {
    stop: async (why, untimed) => {
      slave.announceStop();
      stopping.abort();
      service.stopping();
      saves.stop(why);
      const failure = await stopMachine({ ...started, boundMs: stopMsOf(config), untimed }, why);
      await noteStop(home, log);
      if (failure !== undefined) ending.fail(failure);
    },
  };
}

interface BeforeSlave {
  readonly config: Setup['config'];
  readonly machine: ReturnType<typeof settle>;
  readonly parts: Parts;
  readonly coordination: CoordinationThread;
  readonly files: ReturnType<typeof redisFilesOf>;
  readonly saves: Saves;
}

async function startSlaveOf(
  { config, machine, parts, coordination, files, saves }: BeforeSlave,
  { log, ending }: Pick<MachineDeps, 'log' | 'ending'>,
): ReturnType<typeof startSlave> {
  const home = homeOf(config);
  const own = { host: dialHost(parts.coordination.host), port: coordination.ports.peerPort };
  const slave = await startSlave({
    config: machine.entry === undefined ? { ...parts.slave, coordination: [own] } : parts.slave,
    version: packageVersion(),
    log: config.servers.length <= 1 ? withQuietStart(log) : log,
    ending,
    coordination,
    saving: saves.saver,
    home: machine.entry && { ...machine.entry, port: machine.entry.port + DISTANCES.coordination },
    isOnlyMachine: config.servers.length <= 1,
    expectsDump: files.areExpected,
  }).catch((error: unknown) => {
    if (!(error instanceof OtherSlave)) throw error;
    correctId(home, error.slave);
    return ending.restart(`${home}/id named ${machine.id}, but the data is that of ${error.slave}`);
  });
  coordination.announcePort(slave.port);
  coordination.stats = () => slave.stats;
  coordination.aclLog = slave.clients.accounts.log;
  return slave;
}

function onLoadFailure(error: unknown, stopping: AbortSignal, ending: MachineDeps['ending']): void {
  if (stopping.aborted) return;
  if (error instanceof Bug) throw error;
  ending.fail(messageOf(error));
}

function heed({ complaints, warnings }: Findings, log: Log): void {
  if (complaints.length > 0) throw new Error(complaints.join('; '));
  for (const warning of warnings) log.warn(warning);
}
