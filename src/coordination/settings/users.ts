/**
 * The cluster's users, and its libraries of functions: an order changes them, and is answered when the change is in force
 * everywhere (S1, L9).
 *
 *     order ─► the change is durable ─► sent to the gateway here, and to all slaves ─► all have heard ─► answered
 *                                                                                      └─► 2 s ─► it names the others
 *
 * Both are one record with one version, together with `maxmemory` and the stages of a dump and of a move. A slave that is not heard
 * goes by the old one until it registers again, or is declared dead and stops serving.
 */
import { changedUsers, type UsersChange } from '../../redis/users/change.ts';
import { Mistake } from '../../redis/users/rules.ts';
import { linesOf } from '../../redis/users/users.ts';
import { type DumpLoad, loadAfter } from '../../common/dump-load.ts';
import type { SlaveId } from '../../common/ids.ts';
import { after } from '../../common/time.ts';
import { versionHas, featureVersionOf, supports } from '../../common/feature-version.ts';
import { Failure } from '../../common/reply.ts';
import { changedMaxmemory, isLrm, NO_MAXMEMORY } from '../../common/maxmemory.ts';
import { moveAfter, type MoveChange } from '../../common/move.ts';
import { hasMember } from '../../common/view.ts';
import { traits } from '../../common/replication.ts';
import { changedLibraries, type LibrariesChange, libraryNameIn } from '../../redis/scripting/libraries.ts';
import { usersChange, usersMessageOf, type UsersRecord } from '../journal.ts';
import { note, noteSeldom, sendTo, type State } from '../state.ts';
import { type Shared, type SharedOrder, unconfirmedText } from '../membership/order.ts';
import { afterOverride, areSameUsers, loaded, settled } from './declared-users.ts';
import type { Declarations } from './declarers.ts';
import { newsOfUsers } from './users-news.ts';

const ANSWER_MS = 2_000;

const tooEarly = (what: string): string =>
  `${what} all servers of the cluster to be of this version: upgrade the others first, and finish the upgrade`;

export function orderUsers(state: State, request: number, order: SharedOrder): void {
  const { users } = state;
  const changed = changedBy(state, order);
  if (changed === undefined || typeof changed === 'string') {
    state.effects.push({ kind: 'order-answer', request, refusal: changed });
    return;
  }
  const shared = order.kind === 'users' ? withDeclarers(state, changed, order.change) : changed;
  publish(state, shared, (record) => {
    const slaves = [...state.view.slaves.values()];
    users.orders.set(request, {
      kind: order.kind,
      version: record.version,
      until: after(state.now, ANSWER_MS),
      unheard: new Set(slaves.map(({ id }) => id)),
      needsDeadMembers:
        order.kind === 'move' &&
        isFirstStage(changed) &&
        traits[state.view.settings.replication].isSelfGoverned,
    });
    answerThose(state);
  });
}

/** Notes a client's change in the record of the configurations. ACL LOAD ends all earlier ones. */
function withDeclarers({ users }: State, changed: Shared, { kind }: UsersChange): Shared {
  if (kind === 'replace' && users.declarers !== undefined) {
    const { all, declarers } = loaded(users.all, users.declarers);
    users.declarers = declarers;
    return { ...changed, all };
  }
  if (!areSameUsers(users.all, changed.all))
    users.declarers = afterOverride({ all: changed.all, declarers: users.declarers });
  return changed;
}

/** `then` is called when the change is durable, and has been sent. */
function publish(state: State, changed: Shared, then?: (record: UsersRecord) => void): void {
  const { users } = state;
  // The next change builds on this one, although neither is durable yet. They become durable in this order.
  Object.assign(users, changed);
  users.version += 1;
  const record = recordOf(users);
  state.changes.push(usersChange(record));
  state.continuations.push(() => {
    users.durable = record;
    state.effects.push({ kind: 'users-changed', ...changed });
    for (const { id, stage } of state.view.slaves.values())
      if (stage !== 'dead') sendTo(state, id, usersMessageOf(record));
    then?.(record);
  });
}

export function onDeclarations(state: State, declarations: Declarations): void {
  const { users } = state;
  const next = settled(users, declarations);
  if (next === undefined) return;
  for (const { level, text } of newsOfUsers(users, next)) note(state, 'ordered', text, { level });
  users.declarers = next.declarers;
  publish(state, { ...sharedOf(state), all: next.all });
}

const sharedOf = ({ users: { all, libraries, dump, maxmemory, move } }: State): Shared => ({
  all,
  libraries,
  dump,
  maxmemory,
  move,
});

/**
 * Where members elect their owner, one that is only cut off from this server could be elected without knowing of the move. It would
 * take writes, and let keys expire (T1).
 */
const isFirstStage = ({ move }: Shared): boolean => move?.stage === 'checking' || move?.stage === 'out';

/** What all servers go by when the order is carried out, or why it is refused. Undefined: they do already. */
function changedBy(state: State, order: SharedOrder): Shared | string | undefined {
  const { view } = state;
  const shared = sharedOf(state);
  const { maxmemory } = shared;
  if (order.kind === 'move') return withMove(state, shared, order.change);
  if (order.kind === 'maxmemory') {
    const changed = changedMaxmemory(maxmemory ?? NO_MAXMEMORY, order.change);
    if (!supports(view, 'eviction')) return tooEarly('maxmemory needs');
    if (isLrm(changed.policy) && !supports(view, 'lrm-policies')) return tooEarly(`${changed.policy} needs`);
    return { ...shared, maxmemory: changed };
  }
  if (order.kind === 'dump') return withDump(shared, order.change);
  if (order.kind === 'users') return withUsers(state, shared, order.change);
  return withLibraries(state, shared, order.change);
}

function withDump(shared: Shared, change: DumpLoad): Shared | string {
  const dump = loadAfter(shared.dump, change);
  return dump === undefined ? 'the cluster has decided on its dump' : { ...shared, dump };
}

/** A part of a users file might let nobody in. So ACL LOAD needs the same file everywhere, also at a server that is away. */
function withUsers(
  { users: { declarers }, view }: State,
  shared: Shared,
  change: UsersChange,
): Shared | string {
  if (change.kind === 'replace' && declarers !== undefined && declarers.configurations.length > 1) {
    const [first] = declarers.servers.filter(({ digest }) => digest !== undefined);
    const others = declarers.servers.filter(({ digest }) => digest !== undefined && digest !== first?.digest);
    return `${others.map(({ name }) => name).join(', ')} cannot read this users file now: bring all servers back, or use ACL SETUSER. Nothing was changed`;
  }
  if (
    change.kind === 'set' &&
    change.words.some((word) => word.startsWith('(')) &&
    !supports(view, 'selectors')
  )
    return tooEarly('selectors need');
  const changed = changedUsers(shared.all, change);
  return changed instanceof Mistake ? changed.text : { ...shared, all: changed };
}

/** A step that is repeated is journaled and confirmed again: the first time may have ended without confirmation. */
function withMove({ view }: State, shared: Shared, change: MoveChange): Shared | string {
  if (!versionHas(featureVersionOf(view), 'moves')) return tooEarly('a move needs');
  const move = moveAfter(shared.move, change);
  return typeof move === 'string' ? move : { ...shared, move };
}

function withLibraries(
  { users, view }: State,
  shared: Shared,
  change: LibrariesChange,
): Shared | string | undefined {
  const { libraries } = shared;
  const changed = changedLibraries(libraries, change);
  if (changed instanceof Failure) return changed.text.replace(/^ERR /, '');
  const isInForce = users.orders.size === 0 && users.durable.version === users.version;
  if (changed === libraries && isInForce) return undefined;
  const isTooEarly = changed.all.size > 0 && !versionHas(featureVersionOf(view), 'functions');
  return isTooEarly ? tooEarly('functions need') : { ...shared, libraries: changed };
}

/** Earlier versions do not know the field, and would lose it: they must neither lead nor serve. */
const recordOf = ({
  version,
  all,
  libraries,
  dump,
  maxmemory,
  move,
  declarers,
  durable: { maxmemoryOptions },
}: State['users']): UsersRecord => ({
  version,
  lines: linesOf(all),
  ...(libraries.all.size > 0 && { libraries: libraries.texts }),
  ...(dump && { dump }),
  ...(maxmemory && { maxmemory }),
  ...(move && { move }),
  ...(maxmemoryOptions && { maxmemoryOptions }),
  ...(declarers && { declarers }),
});

export function librariesText(change: LibrariesChange): string {
  switch (change.kind) {
    case 'load': {
      const name = libraryNameIn(change.text);
      return name instanceof Failure ? 'load a library' : `load the library ${name}`;
    }
    case 'delete':
      return `delete the library ${change.name}`;
    case 'flush':
      return 'delete all libraries';
    case 'restore':
      return `restore ${change.texts.length} libraries`;
  }
}

export function usersText(change: UsersChange): string {
  switch (change.kind) {
    case 'set':
      return `change user ${change.name}`;
    case 'delete':
      return `delete user ${change.names.join(', ')}`;
    case 'replace':
      return `read the users file, with ${change.lines.length} users`;
  }
}

/** `where`: the server that the client was connected to. */
export const noteRefusedLogin = (state: State, where: string, who: string): void =>
  noteSeldom(state, 'login-refused', `${where} refused to log in ${who}`, { level: 'warn' });

/** Tells a slave that registers, before it is told anything else. */
export const tellUsers = (state: State, slave: SlaveId): void =>
  sendTo(state, slave, usersMessageOf(state.users.durable));

/** The slave goes by the users of this version. */
export function onUsersHeard(state: State, slave: SlaveId, version: number): void {
  for (const order of state.users.orders.values()) if (order.version <= version) order.unheard.delete(slave);
  answerThose(state);
}

/** Answers the orders that are in force everywhere, or whose time is over. To be called on each tick, too. */
export function answerThose(state: State): void {
  for (const [request, { kind, unheard, until, needsDeadMembers }] of state.users.orders) {
    const silent = [...unheard].filter((id) => mustConfirm(state, id, needsDeadMembers));
    if (silent.length > 0 && state.now < until) continue;
    state.users.orders.delete(request);
    const refusal = silent.length === 0 ? undefined : unconfirmedText(kind, 'slaves', silent);
    state.effects.push({ kind: 'order-answer', request, refusal });
  }
}

function mustConfirm({ view }: State, slave: SlaveId, needsDeadMembers: boolean): boolean {
  const record = view.slaves.get(slave);
  if (record?.stage !== 'dead') return record !== undefined;
  return (
    needsDeadMembers && view.configurations.some((one) => hasMember(one, { slave, store: record.store }))
  );
}
