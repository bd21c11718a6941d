/** Starts the slaves of `--with-slaves`, under a supervisor. */
import { dirname, resolve } from 'node:path';
import { dialHost, formatAddress } from '../../../common/address.ts';
import { slavePortsOf } from '../../../common/config/relations.ts';
import type { CoordinationConfig } from '../../../common/config/schema.ts';
import { say } from '../../../common/io/process.ts';
import { childArguments } from './arguments.ts';
import { superviseSlaves } from './supervisor.ts';

type Wiring = Required<Pick<Parameters<typeof superviseSlaves>[0], 'log' | 'isWanted'>> & {
  readonly peerPort: number;
};

/** Returns undefined if `--with-slaves` is 0. */
export function startOwnSlaves(
  config: CoordinationConfig,
  { peerPort, log, isWanted }: Wiring,
): ReturnType<typeof superviseSlaves> | undefined {
  const { withSlaves, restartAfterMs, dir } = config;
  if (withSlaves === 0) return undefined;
  return superviseSlaves({
    ports: slavePortsOf(config),
    restartAfterMs,
    coordination: formatAddress({ host: dialHost(config.host), port: peerPort }),
    dirParent: dirname(resolve(dir)),
    extraArgs: childArguments(config),
    log,
    isWanted,
    onStarted: (id, pid, at) => say(`started ${id} pid=${pid} port=${at}`),
  });
}
