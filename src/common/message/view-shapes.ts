/**
 * The parts of the view (`common/view.ts`), as control messages carry them. The metadata log stores the same records,
 * so a field that old logs lack stays optional.
 */
import { DATABASES_MAX, SLOTS } from '../ids.ts';
import { REPLICATIONS } from '../replication.ts';
import { SCRIPT_ERRORS } from '../script-errors.ts';
import { isSound, MEMBERS_MAX } from '../wire/configuration-check.ts';
import { isText } from '../wire/fields.ts';
import { flag, integer, oneOf, optional, record, type RecordOf, such, type TypeOf } from '../wire/shape.ts';
import {
  count,
  epoch,
  ms,
  name,
  partition,
  perPartition,
  perSlave,
  phrase,
  port,
  slave,
  store,
  zone,
} from './control-fields.ts';
import { SICKNESSES } from './health.ts';
import { together } from './slot-rules.ts';

/** Identifies one start of a slave: a count kept in its store, and a random nonce (protocol I2). */
export const boot = record({ count, nonce: name });
export type Boot = TypeOf<typeof boot>;

/** A replica's identity: the slave's name together with the id of its data directory (protocol N3). */
export const member = record({ slave, store });
export type Member = TypeOf<typeof member>;

export const members = perSlave(member);
// A partition that has not been created yet has no owner, and so an empty nonce.
export const ownerNonce = such(phrase, isText);

const configurationFields = record({
  epoch,
  /** `members[0]` is the owner; the others hold replicas, in ring order. */
  members,
  /** The boot nonce that the owner had when it was made owner. After a restart it needs a new epoch (protocol F5). */
  ownerNonce,
  /**
   * The epoch in which an operator reset the lost partition to empty (a "forfeit"). Data from earlier epochs is invalid
   * (protocol N5).
   */
  since: optional(epoch),
});
export type Configuration = TypeOf<typeof configurationFields>;

export const configuration = such(configurationFields, isSound);

const slaveRecord = record({
  id: slave,
  store,
  boot,
  /** The address for clients. */
  host: phrase,
  port,
  /** The port for other slaves. */
  peerPort: port,
  /** The port for reads from replicas. Records in old metadata logs lack it. */
  readPort: optional(port),
  /** The port at which the slave answers for itself alone, if `port` is a gateway's. Read it with `masterPortOf`. */
  nodePort: optional(port),
  /** The port at which cluster clients reach the slave through NAT. Read it with `masterPortOf`. */
  announcedPort: optional(port),
  pid: count,
  /** The slave's failure zone: slaves in the same zone may fail together. Undefined if no zone is set. */
  zone,
  /** The name of the slave's machine, if it is not `host`. Read it with `machineOf`. */
  machine: optional(phrase),
  /**
   * The slave's rank in the order of starts and rejoins; later is higher, and undefined counts as 0. Used only if every
   * slave is also a gateway.
   */
  arrival: optional(count),
  /** Records in old metadata logs lack it. */
  durability: optional(oneOf('fsync', 'os', 'memory')),
  stage: oneOf('joining', 'alive', 'suspect', 'dead', 'draining'),
  /** Undefined if the slave's machine has no known problem. */
  sick: optional(oneOf(...SICKNESSES)),
  /**
   * Set if an operator has removed this dead slave with `PIAZZA FORGET`. No failover waits for it, and it leaves the
   * view once it is no longer a member of any partition (F11).
   */
  isGivenUp: optional(flag),
  /** Set if the slave was refused for having writes that the cluster lacks (N6). Only an operator can remove it. */
  hasOtherHistory: optional(flag),
});
export type SlaveRecord = TypeOf<typeof slaveRecord>;
export type Stage = SlaveRecord['stage'];

const membersMin = optional(integer(1, MEMBERS_MAX));

/**
 * Settings that all slaves of a cluster share. They are fixed when it is created, or sent to slaves when they register.
 */
const settings = record({
  partitions: integer(1, SLOTS),
  /** The slot rules, if there are any. They are fixed when the cluster is created. */
  together,
  /** How many slaves hold each key, the owner included. 0 means 'all', because `Infinity` cannot be encoded. */
  replicas: integer(0, MEMBERS_MAX),
  minCopies: integer(0, MEMBERS_MAX),
  /**
   * The minimum number of members that symmetric mode requires. Until the minimum takes effect, its value is kept in
   * `membersMinDue`. The rule for writes is `membersMinOf`.
   */
  membersMin,
  membersMinDue: membersMin,
  /** On how many machines a write must be, in any mode. Set once the cluster has had three machines (protocol F9). */
  machinesMin: membersMin,
  /** Set if `replicas` follows the number of machines, because no operator has chosen it (protocol F12). */
  followsMachines: optional(flag),
  tokens: count,
  replication: oneOf(...REPLICATIONS),
  heartbeatMs: ms,
  /** The failure timeout (`--failure-timeout`). The field's name is fixed by the wire and disk formats. */
  failureTimeoutMs: ms,
  /** The lease duration (`--lease`). The field's name is fixed by the wire and disk formats. */
  leaseMs: ms,
  requestTimeoutMs: ms,
  /** How many databases clients can use. */
  databases: integer(1, DATABASES_MAX),
  /**
   * The processor time that a script or a transaction may use. By default it is derived from `busy-reply-threshold`.
   */
  scriptTimeLimitMs: optional(ms),
  /** Whether a failed script's writes are rolled back. */
  scriptErrors: oneOf(...SCRIPT_ERRORS),
});
export type ClusterSettings = TypeOf<typeof settings>;

/** The view as it is sent: lists instead of maps. */
export const view = record({
  epoch,
  settings,
  slaves: perSlave(slaveRecord),
  configurations: perPartition(configuration),
});
export type WireView = TypeOf<typeof view>;

/** The settings that follow the number of machines. */
const redundancy = record({ replicas: integer(0, MEMBERS_MAX), machinesMin: membersMin });
export type Redundancy = TypeOf<typeof redundancy>;

/** The differences between a view and a newer one. */
export const viewChange = {
  epoch,
  /** The only settings that can change while the leader stays the same. */
  membersMin,
  redundancy: optional(redundancy),
  slaves: perSlave(slaveRecord),
  gone: perSlave(slave),
  configurations: perPartition(record({ partition, configuration })),
};
export type ViewChange = RecordOf<typeof viewChange>;
