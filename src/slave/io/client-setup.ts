/** Sets up a slave's server for clients from the slave's settings. */
import { Settings } from '../../redis/settings/settings.ts';
import type { Directed } from '../../redis/acl/accounts.ts';
import type { SlaveConfig } from '../../common/config/schema.ts';
import { clientsMax } from '../../redis/frontend/connections/io/open-files.ts';
import { accountsOf } from '../../redis/acl/io/accounts.ts';
import { refusalOfExposure } from '../../redis/acl/exposure.ts';
import { usersFrom } from '../../redis/acl/users.ts';
import { clientTlsOf } from '../../redis/frontend/connections/io/client-tls.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type { FromSlave } from '../../common/message/control.ts';
import type { DurableStore } from '../../storage/io/durable-store.ts';
import type { State } from '../state.ts';
import { ClientServer } from './client-server.ts';
import type { MetadataLogReplica } from './metadata-log-replica.ts';
import type { SlaveOptions } from './running-slave.ts';
import type { Taken } from './store-identity.ts';
import { DatasetState } from '../../redis/frontend/session/dataset-state.ts';
import { followLoglevel, loglevelFor } from '../../redis/settings/loglevel.ts';

/** What a starting slave finds in its directory. */
export interface OpenedDirectory {
  readonly store: DurableStore;
  readonly taken: Taken;
  readonly state: State;
  readonly secret: ClusterSecret | undefined;
  /** The replica of the metadata log, or undefined if the slave has no disk. */
  readonly metadataLog: MetadataLogReplica | undefined;
}

/** What the client server needs from the rest of the process. */
interface Wiring extends Pick<
  ConstructorParameters<typeof ClientServer>[0],
  'runner' | 'changeLibraries' | 'changeMaxmemory' | 'saveSettings' | 'isAlone' | 'isReached'
> {
  readonly tell: (message: FromSlave) => void;
}

export function clientServerOf(
  { config, version, log, ending, coordination, home, saving }: SlaveOptions & { readonly config: Directed },
  { taken, state, secret }: OpenedDirectory,
  { tell, ...rest }: Wiring,
): ClientServer {
  const configuration = configurationOf(config);
  configuration.learnRedisVersion(coordination?.redisVersion);
  followLoglevel(configuration, log.threshold);
  return new ClientServer({
    ...rest,
    host: config.host,
    coordination,
    machine:
      home && config.coordination.findIndex(({ host, port }) => host === home.host && port === home.port),
    boots: taken.identity.boots,
    gateways: coordination === undefined ? config.coordination.length : 0,
    presentsOneRedis: config.gatewayMode === 'standalone',
    hasNodePort: config.nodePort !== undefined,
    version,
    configuration,
    allowFlush: config.allowFlush === 'yes',
    pipelineOrder: config.pipelineOrder,
    sockets: config.sockets,
    encryption: clientTlsOf(secret, config, log),
    secret,
    log: log.child('clients'),
    shutDown: coordination && ((why) => ending.end(why)),
    saving,
    sentinelNames: config.sentinelName,
    scripts: state.config.scripts,
    dataset: new DatasetState(),
    checkUsers: (lines) => {
      const refusal = refusalOfExposure(config, usersFrom(lines));
      if (refusal !== undefined) ending.fail(refusal);
    },
    accounts: accountsOf(config, secret, (who) => tell({ kind: 'login-refused', who })),
  });
}

/** The settings that CONFIG shows, under Redis' names where they exist. */
const configurationOf = ({ dir, storage, durability, logLevel, zone = '' }: SlaveConfig): Settings =>
  new Settings([
    ['maxclients', `${clientsMax()}`],
    ['appendonly', storage === 'memory' ? 'no' : 'yes'],
    ['appendfsync', durability === 'fsync' ? 'always' : 'everysec'],
    ['dir', dir],
    loglevelFor(logLevel),
    ['availability-zone', zone],
  ]);
