/**
 * Encodes control messages, which slaves and coordination servers exchange, as frames (`control-frame.ts`),
 * and decodes them.
 *
 * Control messages are infrequent. They carry their field names, and each kind is validated against a schema. Unknown
 * fields and kinds are ignored, so a release can add them without changing the protocol. A frame that is sent in the
 * wrong direction is invalid. Authorizing and answering messages is left to the callers.
 */
import { dumpLoad } from '../dump-load.ts';
import { maxmemory } from '../maxmemory.ts';
import { REQUEST_ARG_BYTES_MAX, USERS_BYTES_MAX } from './control.ts';
import { PORT_MAX } from '../address.ts';
import { DATABASES_MAX, type Epoch, isName, type Partition, SLOTS, slaveId, storeId } from '../ids.ts';
import { REPLICATIONS } from '../replication.ts';
import { SCRIPT_ERRORS } from '../script-errors.ts';
import type { VoterState, Position } from '../journal/votes.ts';
import { instant } from '../time.ts';
import { isDatagramText } from '../wire/datagram.ts';
import { isText, U48_MAX } from '../wire/fields.ts';
import {
  flag,
  integer,
  list,
  named,
  number,
  oneOf,
  optional,
  record,
  REFUSED,
  type Shape,
  such,
  text,
  union,
} from '../wire/shape.ts';
import { isSound, MEMBERS_MAX } from '../wire/configuration-check.ts';
import type {
  Boot,
  ClusterSettings,
  Configuration,
  Member,
  Redundancy,
  SlaveRecord,
  WireView,
} from '../view.ts';
import { epochHistory, move } from './value-shapes.ts';
import { writeTimes } from './trace.ts';
import { databaseCounts } from './database-count.ts';
import { indexSummary } from './index-summary.ts';
import { uncertainCounts } from './uncertain-count.ts';
import { type UsageReport, usageReport } from './usage.ts';
import type {
  AdoptedConfiguration,
  DamageReport,
  FenceReply,
  HeldPartition,
  FromSlave,
  VoterClaim,
  LogEnd,
  Newcomer,
  Opening,
  StampedEntry,
  PartitionDigests,
  TableDigest,
  ToSlave,
  MembersRequest,
} from './control.ts';
import type { DeclaredUsers, FromServer, InfoPart, ServerPlace, ToServer, WrittenUsers } from './servers.ts';
import { REVISIONS_MAX } from '../users-notes.ts';
import { controlFrameOf, FROM_SERVER, messageIn, TO_SERVER } from './control-frame.ts';
import { TYPES } from './control-types.ts';
import { type LinkDelay, SICKNESSES } from './health.ts';
import { together } from './slot-rules.ts';
import { REDIS_VERSIONS } from '../redis-version.ts';

/** The maximum length of a text field. Reasons, host names and kernel boot ids are all shorter. */
export const CONTROL_TEXT_MAX = 1_024;

/** The longest reply to an operator. The status of a thousand slaves is smaller. */
const REPLY_MAX = 16 * 1024 * 1024;

/** The most sections of INFO, and the most lines in each. */
const INFO_MAX = 100;

const count = integer(0, Number.MAX_SAFE_INTEGER);
// The codecs of ids check the same ranges as the constructors in `ids.ts`. They do not call the constructors, which
// prepare an error message for each value.
const epoch = named(integer(0, U48_MAX), (value) => value as Epoch);
const partition = named(integer(0, SLOTS - 1), (value) => value as Partition);
const seq = integer(0, U48_MAX);
const ms = number(0, Number.MAX_SAFE_INTEGER);
const wallMs = number(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
const askedAt = named(ms, instant);
const port = integer(0, PORT_MAX);
const phrase = text(CONTROL_TEXT_MAX);
const name = such(phrase, isDatagramText);
const slave = named(such(phrase, isName), slaveId);
const store = named(
  such(phrase, (id) => /^[0-9a-f]{32}$/.test(id)),
  storeId,
);
const zone = optional(such(phrase, isName));

/** The maximum number of votes in a voter list, and of voter lists (there are two during a membership change). */
const VOTES_MAX = 16;
const LISTS_MAX = 2;

export const position = record<Position>({ term: epoch, number: epoch });
export const lists = list(list(store, VOTES_MAX), LISTS_MAX);
export const mark = record<VoterState>({ term: epoch, at: position, lists, isWhole: flag });

const perPartition = <T>(shape: Shape<T>): Shape<readonly T[]> => list(shape, SLOTS);
const perSlave = <T>(shape: Shape<T>): Shape<readonly T[]> => list(shape, MEMBERS_MAX);

const boot = record<Boot>({ count, nonce: name });
const member = record<Member>({ slave, store });
const members = perSlave(member);
// A partition that has not been created yet has no owner, and so an empty nonce.
const ownerNonce = such(phrase, isText);
const configuration = such(
  record<Configuration>({ epoch, members, ownerNonce, since: optional(epoch) }),
  isSound,
);
const adopted = record<AdoptedConfiguration>({ partition, configuration });
const logEnd = record<LogEnd>({ epoch, seq });
const held = record<HeldPartition>({
  partition,
  configuration,
  committed: optional(seq),
  last: optional(record<StampedEntry>({ epoch, seq, stamp: ms })),
  opening: optional(record<Opening>({ before: logEnd, stamp: ms })),
});

const slaveRecord = record<SlaveRecord>({
  id: slave,
  store,
  boot,
  host: phrase,
  port,
  peerPort: port,
  readPort: optional(port),
  pid: count,
  zone,
  machine: optional(phrase),
  arrival: optional(count),
  durability: optional(oneOf('fsync', 'os', 'memory')),
  stage: oneOf('joining', 'alive', 'suspect', 'dead', 'draining'),
  sick: optional(oneOf(...SICKNESSES)),
  isGivenUp: optional(flag),
  hasOtherHistory: optional(flag),
});

const membersMin = optional(integer(1, MEMBERS_MAX));

const settings = record<ClusterSettings>({
  partitions: integer(1, SLOTS),
  together,
  replicas: integer(0, MEMBERS_MAX),
  minCopies: integer(0, MEMBERS_MAX),
  membersMin,
  membersMinDue: membersMin,
  machinesMin: membersMin,
  followsMachines: optional(flag),
  tokens: count,
  replication: oneOf(...REPLICATIONS),
  heartbeatMs: ms,
  windowMs: ms,
  promiseMs: ms,
  requestTimeoutMs: ms,
  databases: integer(1, DATABASES_MAX),
  scriptTimeLimitMs: optional(ms),
  scriptErrors: oneOf(...SCRIPT_ERRORS),
});

const view = record<WireView>({
  epoch,
  settings,
  slaves: perSlave(slaveRecord),
  configurations: perPartition(configuration),
});

const fenceReply = record<FenceReply>({
  partition,
  end: logEnd,
  adopted: configuration,
  promised: perSlave(record<FenceReply['promised'][number]>({ slave, ms })),
  promisedAllMs: ms,
  hasCaughtUp: optional(flag),
});

const membersRequest = record<MembersRequest>({
  partition,
  epoch,
  comes: optional(record<Newcomer>({ slave, store, start: name })),
  goes: optional(member),
  leads: optional(slave),
});

const voter = record<VoterClaim>({ store, mark, proof: phrase });

/** The most digests of one partition in a message. */
const DIGESTS_MAX = 4;

const digests = list(record<TableDigest>({ epoch, seq, count, digest: count }), DIGESTS_MAX);
const damage = { partitions: perPartition(partition), why: phrase };

const lines = list(text(USERS_BYTES_MAX), USERS_BYTES_MAX);
const declaredUsers = union<DeclaredUsers>({
  replace: { lines, fullLines: optional(lines) },
  set: { name, words: lines },
});
/** Command arguments from clients, as latin1 strings (one character per byte). */
const args = list(text(REQUEST_ARG_BYTES_MAX), USERS_BYTES_MAX);
const serverPorts = {
  port,
  peerPort: port,
  httpPort: port,
  sentinelPort: optional(port),
  advertise: optional(phrase),
};

const fromServer = union<FromServer>({
  attend: {
    clusterId: optional(name),
    history: optional(epochHistory),
    start: name,
    version: phrase,
    keeper: voter,
    isLed: flag,
    beside: optional(slave),
    zone,
    meshName: optional(phrase),
    ...serverPorts,
  },
  hears: {
    isLed: flag,
    users: count,
    history: optional(epochHistory),
    slackMs: optional(ms),
    report: optional(record<UsageReport>(usageReport)),
    isSaving: optional(flag),
  },
  declares: {
    users: optional(declaredUsers),
    serial: count,
    revisions: list(count, REVISIONS_MAX),
    unsure: optional(lines),
    written: optional(
      record<WrittenUsers>({ id: count, users: optional(declaredUsers), savedAt: optional(count) }),
    ),
  },
});

const fromSlave = union<FromSlave>({
  register: {
    clusterId: optional(name),
    slave,
    store,
    boot,
    kernelBoot: phrase,
    isSameKernelBoot: flag,
    durability: oneOf('fsync', 'os', 'memory'),
    host: phrase,
    port,
    peerPort: port,
    readPort: optional(port),
    pid: count,
    version: phrase,
    isLeaving: flag,
    isLosingPackets: optional(flag),
    expectsDump: optional(flag),
    registeredForMs: optional(count),
    isSalvaged: optional(flag),
    zone,
    epoch,
    adopted: perPartition(held),
    former: optional(perPartition(held)),
    damaged: optional(record<DamageReport>(damage)),
    keeper: optional(voter),
    proof: optional(phrase),
  },
  fenced: { epoch, answers: perPartition(fenceReply) },
  outdated: { partition, epoch },
  serving: { items: perPartition(record({ partition, epoch })) },
  grown: { partition, configuration },
  elected: { items: perPartition(held) },
  'grow-dropped': { partition, epoch, why: phrase },
  confirm: { askedAt, partitions: perPartition(partition) },
  unfit: { partition, epoch, slave },
  report: {
    ownKeys: count,
    ownElsewhere: optional(databaseCounts),
    previousKeys: count,
    ownPartitions: count,
    ownBytes: optional(count),
    previousPartitions: count,
    previousBytes: optional(count),
    outOfSync: optional(count),
    isStopping: optional(flag),
    isLowOnSpace: flag,
    scrubbedAt: optional(ms),
    indexes: optional(indexSummary),
    commands: count,
    copiedBytes: count,
    writeTimes,
    uncertain: optional(uncertainCounts),
  },
  usage: usageReport,
  health: {
    atMs: ms,
    wallMs,
    systemWallMs: wallMs,
    nextMs: optional(count),
    toldWallMs: optional(wallMs),
    diskMs: optional(ms),
    links: perSlave(record<LinkDelay>({ slave, delayMs: ms })),
    lagMs: optional(ms),
    isUnanswered: optional(flag),
  },
  vetoing: { isOn: flag },
  'fatal-command': { command: count },
  'users-heard': { version: count },
  'login-refused': { who: phrase },
  'cross-slot': { command: phrase, client: phrase },
  request: { number: count, by: phrase, words: args },
  'hand-over': {},
  'step-down': {},
  leaving: {},
  digests: { items: perPartition(record<PartitionDigests>({ partition, digests })) },
  damaged: damage,
  'other-history': {},
  failed: { why: phrase },
});

const infoPart = record<InfoPart>({
  title: phrase,
  lines: list(record<InfoPart['lines'][number]>({ name: phrase, value: phrase }), INFO_MAX),
});

const toServer = union<ToServer>({
  attended: {
    store,
    others: list(record<ServerPlace>({ store, host: phrase, port }), MEMBERS_MAX),
    info: optional(list(infoPart, INFO_MAX)),
    entry: optional(phrase),
  },
  leads: { term: epoch, clusterId: name, view, ...serverPorts },
  lost: { partitions: perPartition(partition) },
});

const toSlave = union<ToSlave>({
  registered: { clusterId: name, view, heartbeatKey: optional(phrase) },
  refused: {
    mustResign: optional(flag),
    why: phrase,
    isFinal: flag,
    leader: optional(phrase),
    isStale: optional(flag),
    hasOtherHistory: optional(flag),
  },
  clock: { wallMs: optional(wallMs) },
  view: {
    epoch,
    membersMin,
    redundancy: optional(record<Redundancy>({ replicas: integer(0, MEMBERS_MAX), machinesMin: membersMin })),
    slaves: perSlave(slaveRecord),
    gone: perSlave(slave),
    configurations: perPartition(adopted),
  },
  fence: { epoch, partitions: perPartition(partition) },
  calm: { epoch, partitions: perPartition(partition) },
  grow: { epoch, partition, base: epoch, members, ownerNonce },
  'drop-grow': { partition, epoch },
  wish: { partitions: perPartition(membersRequest) },
  confirmed: { askedAt, partitions: perPartition(partition) },
  veto: { isOn: flag },
  users: {
    version: count,
    lines,
    libraries: optional(lines),
    dump: optional(dumpLoad),
    maxmemory: optional(maxmemory),
    move: optional(move),
    redisVersion: optional(oneOf(...REDIS_VERSIONS)),
  },
  drain: {},
  'drain-refused': { why: phrase },
  drained: {},
  'stepped-down': {},
  irreplaceable: { partitions: perPartition(partition) },
  diverged: { partition },
  rebuild: {},
  buried: {},
  busy: { slaves: perSlave(slave), suspects: optional(perSlave(record({ slave, command: count }))) },
  quarantine: { slave, command: count },
  reply: { number: count, reply: optional(text(REPLY_MAX)) },
});

/** Encodes one frame. A reason that is too long is shortened, since only people read it. */
export function encodeControl(message: FromSlave | ToSlave | FromServer | ToServer): Buffer {
  return controlFrameOf(TYPES[message.kind], 'why' in message ? withShortReason(message) : message);
}

const withShortReason = <T extends { readonly why: string }>(message: T): T => ({
  ...message,
  why: message.why.slice(0, CONTROL_TEXT_MAX),
});

/** Decodes a message from a slave. Undefined if the frame is invalid, or of another protocol. */
export const decodeFromSlave = (frame: Buffer): FromSlave | undefined => decode(frame, TO_SERVER, fromSlave);

/** Undefined if the frame is invalid, or not from another coordination server. */
export const decodeFromServer = (frame: Buffer): FromServer | undefined =>
  decode(frame, TO_SERVER, fromServer);

/** Decodes a message to a slave. Undefined if the frame is invalid, or of another protocol. */
export const decodeToSlave = (frame: Buffer): ToSlave | undefined => decode(frame, FROM_SERVER, toSlave);

/** Undefined if the frame is invalid, or of a kind that is meant for slaves. */
export const decodeToServer = (frame: Buffer): ToServer | undefined => decode(frame, FROM_SERVER, toServer);

/**
 * Whether a frame failed to decode because this program does not know its kind, which means that a later version sent
 * it.
 */
export function isOfLaterKind(frame: Buffer): boolean {
  const message = anyMessage(messageIn(frame, TO_SERVER) ?? messageIn(frame, FROM_SERVER));
  return message !== REFUSED && !Object.hasOwn(TYPES, message.kind);
}

const anyMessage = record<{ readonly kind: string }>({ kind: phrase });

function decode<T>(frame: Buffer, type: number, shape: Shape<T>): T | undefined {
  const message = shape(messageIn(frame, type));
  return message === REFUSED ? undefined : message;
}
