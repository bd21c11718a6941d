/**
 * The gateway of a `coordination-server`, with its links to the pub/sub mesh. In `piazza-server` the coordination
 * server has none, since the machine's only gateway runs beside its slave.
 */
import { type Address, dialHost } from '../../common/address.ts';
import type { CoordinationConfig } from '../../common/config/schema.ts';
import type { Partition } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type { Log } from '../../common/io/log.ts';
import { bindPort } from '../../common/io/ports.ts';
import type { Ending } from '../../common/io/process.ts';
import { UncertainLog } from '../../common/io/uncertain-log.ts';
import { packageVersion } from '../../common/io/version.ts';
import { type OwnDirectory, takeDirectory } from '../../common/metadata-log/io/own-directory.ts';
import { messageOf } from '../../common/util/thrown.ts';
import type { View } from '../../common/view.ts';
import { serveGateway } from '../../gateway/io/gateway-server.ts';
import { MeshLinks } from '../../gateway/io/mesh-links.ts';
import { type Gateway, type GatewayCallbacks, isServedAlike } from '../../gateway/io/port.ts';
import { ChangeCount } from '../../redis/frontend/saving/change-count.ts';
import type { Accounts } from '../../redis/acl/accounts.ts';
import { ownLoginAt } from '../../redis/acl/io/passwords.ts';
import { usersFrom } from '../../redis/acl/users.ts';
import type { ClientTls } from '../../redis/frontend/connections/io/client-tls.ts';
import type { Interpreter } from '../../redis/frontend/scripting/interpreter.ts';
import type { Sentinel } from '../../redis/frontend/sentinel/sentinel.ts';
import type { DatasetState } from '../../redis/frontend/session/dataset-state.ts';
import type { Settings } from '../../redis/settings/settings.ts';
import type { UsersRecord } from '../metadata-log.ts';
import type { MetadataLogDirectory } from './metadata-log-store.ts';
import type { Leader } from './leader.ts';
import { RingDumps } from './ring-dumps.ts';

/** The cluster as clients see it. */
export interface Shown {
  readonly view: View;
  readonly lost: ReadonlySet<Partition>;
}

/** The parts of the coordination server that its gateway uses. */
export interface ServerParts {
  readonly config: CoordinationConfig;
  readonly log: Log;
  readonly ending: Ending;
  readonly directory: MetadataLogDirectory;
  readonly secret: ClusterSecret | undefined;
  readonly encryption: ClientTls | undefined;
  readonly accounts: Accounts;
  readonly dataset: DatasetState;
  readonly scripts: Interpreter;
  readonly leader: Leader;
}

interface OwnGatewayOptions extends ServerParts {
  /** The gateway's name in the mesh. */
  readonly meshName: string;
  readonly configuration: Settings;
  readonly sentinel: Sentinel | undefined;
  readonly callbacks: GatewayCallbacks;
}

export class OwnGateway {
  readonly #options: OwnGatewayOptions;
  readonly #mesh: MeshLinks;
  readonly #dumps: RingDumps;
  #shown: Shown;
  #current: Gateway | undefined;
  /** Whether the gateway is being replaced by one with other settings. */
  #isMoving = false;
  #isClosed = false;

  constructor(options: OwnGatewayOptions, shown: Shown) {
    const { config, directory, dataset, scripts, accounts, leader, callbacks, log } = options;
    this.#options = options;
    this.#shown = shown;
    this.#mesh = new MeshLinks({
      name: options.meshName,
      gateways: () => leader.knownServers,
      busyAt: () => leader.busyAt,
      secret: options.secret,
      scriptCache: options.scripts.scriptCache,
      settings: options.configuration,
      log: options.log.child('gateway'),
    });
    const changes = new ChangeCount();
    this.#dumps = new RingDumps({
      dir: config.dir,
      store: directory.own.store,
      changes: () => {
        const known = { view: this.#shown.view, libraries: scripts.libraries, applied: 0, hasAll: false };
        return changes.of(known, callbacks.info());
      },
      isFilling: () => dataset.isLoading,
      job: () => ({
        address: { host: dialHost(config.host), port: this.current.port },
        login: ownLoginAt(accounts),
        secretFile: config.secretFile,
      }),
      log,
    });
    this.#mesh.pubsub.users.onLearned = (lines) => {
      accounts.replace(usersFrom(lines, accounts.users));
      this.#current?.usersChanged();
    };
  }

  get current(): Gateway {
    invariant(this.#current, 'it is opened first');
    return this.#current;
  }

  async open(): Promise<void> {
    const { config, directory } = this.#options;
    await this.#dumps.open();
    await this.#bind(config.port, directory.own);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#dumps.close();
    await this.#mesh.flush();
    this.#mesh.close();
    await this.#current?.close();
  }

  show(shown: Shown): void {
    const isAlike = isServedAlike(this.#shown.view.settings, shown.view.settings);
    this.#shown = shown;
    if (!this.#isClosed) this.#mesh.follow(shown.view);
    if (!isAlike) void this.#serveAnew();
    else if (!this.#isMoving) this.current.updateView(shown.view, shown.lost);
  }

  /** Updates the links to the gateways of the other coordination servers, which may have joined or left. */
  followOthers(): void {
    const gateways = new Map<string, Address>();
    for (const { meshName, host, port } of this.#options.leader.otherGateways)
      if (host !== undefined) gateways.set(meshName, { host, port });
    this.#mesh.followGateways(gateways);
  }

  usersChanged({ version, lines }: UsersRecord): void {
    this.#mesh.pubsub.users.told(version, lines);
    this.current.usersChanged();
  }

  /** Restarts the gateway when the cluster's actual settings differ from those that the gateway was started with. */
  async #serveAnew(): Promise<void> {
    if (this.#isMoving) return;
    this.#isMoving = true;
    const { directory, ending, log } = this.#options;
    const { port } = this.current;
    log.info(`port ${port} is closed and opened again, with the settings of the cluster that was found`);
    try {
      // The new gateway restarts its write sequence numbers, so it needs a new name, or slaves would treat its writes
      // as duplicates (E1). The name is stored before the old gateway closes, so that the port stays open during the
      // disk write.
      const own = await takeDirectory(directory.store);
      await this.current.close();
      if (!this.#isClosed) await this.#bind(port, own);
    } catch (error) {
      ending.fail(`the port for clients cannot be opened again: ${messageOf(error)}`);
    }
    this.#isMoving = false;
  }

  async #bind(port: number, { store: id, start }: OwnDirectory): Promise<void> {
    const { config, secret, encryption, accounts, dataset, scripts } = this.#options;
    const { configuration, sentinel, callbacks } = this.#options;
    const { host, readFrom, pipelineOrder, allowFlush, sockets } = config;
    const log = this.#options.log.child('gateway');
    const uncertain = new UncertainLog(log);
    const bind = (at: number): Promise<Gateway> =>
      serveGateway({
        host,
        readFrom,
        pipelineOrder,
        sockets,
        encryption,
        secret,
        log,
        accounts,
        dataset,
        scripts,
        configuration,
        sentinel,
        saving: this.#dumps.saver,
        name: { id, start },
        port: at,
        settings: this.#shown.view.settings,
        allowFlush: allowFlush === 'yes',
        isStandalone: config.gatewayMode === 'standalone',
        version: packageVersion(),
        pubsub: this.#mesh.pubsub,
        callbacks: {
          ...callbacks,
          uncertain: (what) => uncertain.note(what),
          linkChanged: (slave, isOpen, why) =>
            log.debug(isOpen ? `connected to ${slave}` : `no longer connected to ${slave}: ${why}`),
        },
      });
    this.#current = await bindPort({ host, port, option: '--port' }, bind);
    this.#current.updateView(this.#shown.view, this.#shown.lost);
  }
}
