/**
 * Emulates Redis Sentinel, which most client libraries use to find the master and to learn of failovers.
 *
 *     SENTINEL GET-MASTER-ADDR-BY-NAME mymaster ─► the master of the topology
 *     the topology changes ─► +switch-master mymaster …, and other events
 *
 * This Sentinel decides no failover, and does not know where the topology comes from. It answers at a gateway's port,
 * or at a port of its own (`sentinel-handler.ts`).
 *
 * Applications choose their own master name, so any name is accepted. Subscribers ignore events that carry a different
 * name, so the requested names are remembered, and events are published for each.
 */
import { type Address, hostIn, plainHost } from '../../../common/address.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { matchesExactly } from '../../../common/glob/glob.ts';
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { nodeIdOfGateway } from '../../commands/cluster/node-id.ts';
import type { AclClient } from '../../acl/accounts.ts';
import { bulk, describeMaster, describeReplica, describeSentinel } from './descriptions.ts';
import { type Event, eventsBetween } from './events.ts';
import type { Topology } from './topology.ts';
import { setReplyTo } from './tuning.ts';

/**
 * The maximum number of master names remembered, since anybody may ask and each name multiplies the events. The least
 * recently used is dropped.
 */
const ASKED_MAX = 64;

/** A valid master name. It has no blanks, since they separate the words of an event. */
const NAME = /^[^\0- ]{1,128}$/;

/**
 * The delay before topology events are published. ioredis with `failoverDetector` fails permanently if it gets a switch
 * event while it is querying the master, and right after a failover all clients are querying.
 */
const EVENTS_AFTER_MS = 200;

const noSuchMaster = new Failure('ERR No such master with that name');

/** Redis' Sentinels have used this error code to send clients on to the next Sentinel. */
const unknown = new Failure(
  "IDONTKNOW this server has no contact with its cluster's leader: ask another Sentinel",
);

const noQuorum = new Failure("NOQUORUM this server has no contact with its cluster's leader");

const noFailover = new Failure(
  'ERR the master changes only when its server stops or dies. To move it, stop that server with SIGTERM: it transfers leadership first',
);

export interface SentinelOptions {
  readonly clock: Clock;
  /** The configured master names. */
  readonly names: readonly string[];
  /** Returns the current topology, or undefined if this server's knowledge may be outdated. */
  readonly topology: () => Topology | undefined;
  /** Publishes an event to the clients of this port only. */
  readonly publish: (event: { readonly channel: Buffer; readonly payload: Buffer }) => void;
}

export class Sentinel {
  /** The master names that `SENTINEL MASTERS` lists. */
  readonly names: readonly string[];
  readonly #options: SentinelOptions;
  /** The master names that clients have asked for, most recent last. */
  readonly #asked = new Set<string>();
  /** The last known topology. */
  #known: Topology | undefined;

  constructor(options: SentinelOptions) {
    this.#options = options;
    this.names = [...new Set(options.names)];
  }

  /**
   * Publishes what has changed, and returns the topology. Called whenever it may have changed, and before every reply.
   */
  refresh(): Topology | undefined {
    const before = this.#known;
    const after = this.#options.topology();
    this.#known = after ?? before;
    if (before === undefined || after === undefined) return after;
    if (eventsBetween(before, after, '').length === 0) return after;
    const names = [...new Set([...this.names, ...this.#asked])];
    const events = names.flatMap((name) => eventsBetween(before, after, name));
    this.#options.clock.after(EVENTS_AFTER_MS, () => this.#publish(events));
    return after;
  }

  #publish(events: readonly Event[]): void {
    for (const [channel, text] of events)
      this.#options.publish({ channel: bulk(channel), payload: bulk(text) });
  }

  /** `SENTINEL subcommand [name …]`, which has passed `checkCommand`. */
  answer([, arg = EMPTY, given, ...options]: readonly Buffer[], client: AclClient): Reply {
    const subcommand = arg.toString('latin1').toLowerCase();
    const name = given?.toString('latin1');
    const own = this.#answerAboutItself(subcommand, name, client);
    if (own !== undefined) return own;
    const topology = this.topologyFor(client);
    // redis-py asks the next Sentinel after an empty list, but not after an error.
    if (name === undefined) return topology ? this.names.map((one) => describeMaster(one, topology)) : [];
    if (!this.takesName(name)) return noSuchMaster;
    if (subcommand === 'failover') return noFailover;
    if (subcommand === 'set') return setReplyTo(options);
    if (topology === undefined) return subcommand === 'ckquorum' ? noQuorum : unknown;
    return answerAbout(name, subcommand, topology);
  }

  /** Undefined if the subcommand asks about the cluster. */
  #answerAboutItself(subcommand: string, pattern: string | undefined, client: AclClient): Reply | undefined {
    const dialled = dialledAddressOf(client);
    if (subcommand === 'help') return sentinelHelp;
    if (subcommand === 'myid') return bulk(nodeIdOfGateway(dialled.host, dialled.port));
    // This Sentinel keeps nothing that could be outdated or unsaved, so the result of these two holds already.
    if (subcommand === 'flushconfig') return OK;
    return subcommand === 'reset' ? this.#countMatching(pattern ?? '') : undefined;
  }

  /** How many masters have a name that matches. A pattern without wildcards is a name, and any name is accepted. */
  #countMatching(pattern: string): number {
    if (!NAME.test(pattern)) return 0;
    return /[*?[\\]/.test(pattern) ? this.names.filter((name) => matchesExactly(pattern, name)).length : 1;
  }

  /** The topology as this client may see it. A client that has not logged in sees only the master. */
  topologyFor(client: AclClient): Topology | undefined {
    const topology = this.refresh();
    if (topology === undefined) return undefined;
    const { master, isHostDialled = false } = topology;
    return {
      ...topology,
      ...(isHostDialled && { master: { ...master, host: dialledAddressOf(client).host } }),
      ...(client.user === undefined && { replicas: [], sentinels: [] }),
    };
  }

  /** Whether this is a valid master name. If so, it is remembered, and future events are published for it. */
  takesName(name: string): boolean {
    if (!NAME.test(name)) return false;
    this.#asked.delete(name);
    this.#asked.add(name);
    const [oldest] = this.#asked;
    if (this.#asked.size > ASKED_MAX && oldest !== undefined) this.#asked.delete(oldest);
    return true;
  }
}

function answerAbout(name: string, subcommand: string, topology: Topology): Reply {
  const { master, replicas, sentinels } = topology;
  switch (subcommand) {
    case 'get-master-addr-by-name':
    case 'get-primary-addr-by-name':
      return [master.host, master.port].map(bulk);
    case 'master':
    case 'primary':
      return describeMaster(name, topology);
    case 'sentinels':
      return sentinels.map(describeSentinel);
    case 'ckquorum':
      return new Simple(
        `OK ${sentinels.length + 1} usable Sentinels. Quorum and failover authorization can be reached`,
      );
    // REPLICAS, and SLAVES as it was called before.
    default:
      return replicas.map((replica) => describeReplica(replica, master));
  }
}

const dialledAddressOf = ({ localAddress }: AclClient): Address => ({
  host: plainHost(hostIn(localAddress)),
  port: Number(localAddress.slice(localAddress.lastIndexOf(':') + 1)),
});

export const sentinelHelp: Reply = [
  'SENTINEL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CKQUORUM <master-name>',
  "    Check that this Sentinel is in contact with the cluster's leader.",
  'FAILOVER <master-name>',
  '    Make another machine of piazza-server the master.',
  'FLUSHCONFIG',
  '    Do nothing: this Sentinel has no file of its own.',
  'GET-MASTER-ADDR-BY-NAME <master-name>',
  '    Return the ip and port number of the master. Any name is accepted.',
  'GET-PRIMARY-ADDR-BY-NAME <master-name>, PRIMARY <master-name>, PRIMARIES',
  '    The same as GET-MASTER-ADDR-BY-NAME, MASTER and MASTERS.',
  'MASTER <master-name>',
  '    Show the state and info of the master.',
  'MASTERS',
  '    Show the master under each name of --sentinel-name.',
  'MYID',
  '    Return the ID of the Sentinel instance.',
  'REPLICAS <master-name>',
  '    Show a list of replicas for this master and their state.',
  'RESET <pattern>',
  '    Count the matching masters. This Sentinel remembers no server that has left.',
  'SENTINELS <master-name>',
  '    Show a list of the other Sentinel instances.',
  'SET <master-name> <option> <value> [<option> <value> ...]',
  '    Check the options, and change nothing: the cluster decides failovers.',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
