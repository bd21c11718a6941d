/**
 * `PIAZZA SEARCHPART`: answers a gateway for those of the wanted partitions that this slave owns and has indexed, and
 * says which they are (protocol, Q22). Ownership is checked before and after the snapshot is taken (P4).
 */
import { isHidden, type Key, nameOf, type Partition } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { type Sharding, slotsOf } from '../../../common/slot.ts';
import type { Instant } from '../../../common/time.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { decoded, encoded } from '../../../common/wire/layout.ts';
import type { Read } from '../../../redis/keyspace/data.ts';
import { DEFAULT_CONTEXT } from '../../../redis/commands/context.ts';
import { isSwap } from '../../../redis/keyspace/database-map.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { keptArgs } from '../../../redis/resp/kept-args.ts';
import type { Ticket } from '../../../redis/resp/reply-queue.ts';
import { SEAL_KEY } from '../../../redis/rounds/records.ts';
import type { Call } from '../../../redis/search/commands/call.ts';
import { beginShare, resumeShare } from '../../../redis/search/commands/shares.ts';
import {
  type Catalog,
  SEARCH_MESSAGE,
  type SearchMessage,
  SHARE_STEP,
  type ShareRequest,
  type ShareStep,
} from '../../../redis/search/ring/messages.ts';
import { SEARCH_SETTINGS_PRESET } from '../../../redis/search/settings.ts';
import { EffectReader, type Entry } from '../../log/entry.ts';
import type { Replica } from '../../replication/replica.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import type { DataCommands, DataHost } from '../commands/data-commands.ts';
import type { Conductor } from '../conductor/conductor.ts';
import { type Client, clientHearing } from '../links/client.ts';
import { ownersTime, readHere } from '../reads/committed-reads.ts';
import { isConfirmedOwner, isOwnerNow } from '../guards/authority.ts';
import { refusalForDamage } from '../guards/damage-replies.ts';
import type { ReadCommand } from '../../request.ts';
import { replicasAmong, type State } from '../../state.ts';
import { ringIndexesOf } from '../indexes/indexing.ts';
import { type Covering, ShareHost } from './share-host.ts';

type Outcome = ShareStep | Failure;

const malformed = new Failure('ERR invalid search from a gateway');
const REFUSED: ShareStep = { kind: 'refused' };

const NO_CATALOG: Catalog = { epoch: 0, seq: 0, settings: SEARCH_SETTINGS_PRESET, definitions: [] };

/** A share is never sent again, so it needs no token. */
const STEP = { token: '', progress: '' };

const replyOf = (outcome: Outcome): Reply =>
  outcome instanceof Failure ? outcome : encoded(SHARE_STEP, outcome);

export class ShareCommands {
  readonly #host: DataHost;
  readonly #state: State;
  readonly #data: DataCommands;
  readonly #conductor: Conductor;

  constructor(host: DataHost, data: DataCommands, conductor: Conductor) {
    this.#conductor = conductor;
    this.#host = host;
    this.#state = host.state;
    this.#data = data;
  }

  take({ connection }: Client, rest: readonly Buffer[]): void {
    const { view } = this.#state;
    // A job outlives the request's buffer.
    const [bytes = EMPTY, ...args] = keptArgs(rest);
    const message = decoded(SEARCH_MESSAGE, bytes);
    if (message === undefined || view?.settings.partitions === 1) return connection.reply(malformed);
    if (view === undefined) return connection.reply(replyOf(REFUSED));
    const { settings: sharding } = view;
    if (message.kind === 'catalog') return connection.reply(this.#hear(message.catalog, sharding));
    if (message.kind === 'resume') return connection.reply(replyOf(this.#resume(message, sharding)));
    if (message.kind === 'drop' || message.kind === 'unpause')
      return connection.reply(this.#release(message));
    const ticket = connection.defer();
    if (message.kind === 'check') return this.#check(message, ticket);
    if (message.kind === 'pause')
      return this.#conductor.askForPause({
        answer: (isGranted) => ticket.answer(Number(isGranted)),
        ...message,
      });
    this.#data.tellUse(this.#host.now());
    this.#data.whenSure((since) => this.#begin({ request: message, args, sharding, since }, ticket));
  }

  #release(message: SearchMessage & { readonly kind: 'drop' | 'unpause' }): Reply {
    if (message.kind === 'drop') this.#state.search?.jobs.take(message.job, undefined)?.close();
    else this.#conductor.pauses.end(message.name);
    return OK;
  }

  /** Only an owner knows of every seal, so the leases must hold while the logs are read (P4, P5). */
  #check({ places, prefixes }: SearchMessage & { readonly kind: 'check' }, ticket: Ticket): void {
    const { replicas } = this.#state;
    const isOwned = (since: Instant): boolean =>
      places.every(({ partition }) => {
        const replica = replicas[partition];
        return replica !== undefined && this.#mayRead(replica, since);
      });
    const answer = (since: Instant): void => {
      const isTouched = places.some(({ partition, seq }) => {
        const replica = replicas[partition];
        return replica === undefined || isTouchedByRounds(replica, seq, prefixes);
      });
      ticket.answer(Number(!isTouched && isOwned(since) && this.#host.isAwake()));
    };
    const now = this.#host.now();
    if (isOwned(now)) answer(now);
    else this.#data.whenSure(answer);
  }

  #hear(catalog: Catalog, sharding: Sharding): Reply {
    const state = this.#state;
    if (catalog.definitions.length === 0 && state.ringIndexes === undefined) return OK;
    const indexes = ringIndexesOf(state, sharding);
    indexes.review();
    indexes.definitions.takeAll(catalog);
    indexes.heardAt = this.#host.now();
    state.isReportDue = true;
    this.#wake();
    return OK;
  }

  /** Indexing is done in ticks, which a step of the state machine brings forward. */
  #wake(): void {
    if (this.#state.ringIndexes?.hasWork === true)
      this.#host.feedSoon(() => ({ kind: 'requests', requests: [] }));
  }

  #begin(asked: Asked, ticket: Ticket): void {
    const { request, sharding, since } = asked;
    const { catalog, partitions } = request;
    const indexes = ringIndexesOf(this.#state, sharding);
    indexes.review();
    const isKnown = catalog.definitions.every((one) => indexes.definitions.takeOne(one, catalog));
    this.#wake();
    const owned = replicasAmong(this.#state, [...new Set(partitions)]).filter((one) =>
      this.#mayRead(one, since),
    );
    const ready = owned.filter(({ partition }) => indexes.isReady(partition));
    const damaged = owned.find(({ table }) => table.isDamaged);
    if (!isKnown) ticket.answer(replyOf({ kind: 'changed' }));
    else if (ready.length > 0) this.#run(asked, ready, ticket);
    else if (damaged !== undefined) ticket.answer(refusalForDamage(this.#state, damaged));
    else ticket.answer(replyOf(owned.length > 0 ? { kind: 'indexing' } : REFUSED));
  }

  #mayRead(replica: Replica, since: Instant): boolean {
    return isOwnerNow(replica, this.#host.now(), since) || isConfirmedOwner(replica, since);
  }

  #run({ request, args, sharding, since }: Asked, ready: readonly Replica[], ticket: Ticket): void {
    const at = { now: this.#host.now(), wall: this.#host.wall() };
    const partitions = new Map(
      ready.map((one) => [one.partition, { table: one.table, now: ownersTime(one, at) }]),
    );
    let lapses: ShareHost['lapses'] = new Map();
    const outcome = this.#evaluate(
      ready[0],
      { sharding, partitions, catalog: request.catalog },
      args,
      (call, host) => {
        ({ lapses } = host);
        return beginShare(call, request);
      },
    );
    if (outcome instanceof Failure || outcome.kind !== 'rows') return ticket.answer(replyOf(outcome));
    const isSound = ready.every((replica) => this.#mayRead(replica, since) && !replica.table.isDamaged);
    if (!isSound || !this.#host.isAwake()) return ticket.answer(replyOf(REFUSED));
    const step = {
      ...outcome,
      covered: [...partitions.keys()],
      seqs: ready.map(({ committed }) => committed),
    };
    this.#commit(lapses, sharding, (failure) => ticket.answer(failure ?? replyOf(step)));
  }

  #resume(
    { job, partition }: { readonly job: string; readonly partition: Partition },
    sharding: Sharding,
  ): Outcome {
    const covering = { sharding, partitions: new Map(), catalog: NO_CATALOG };
    return this.#evaluate(this.#state.replicas[partition], covering, [RESUME, Buffer.from(job)], (call) =>
      resumeShare(call, job),
    );
  }

  /** Runs a step once, as a read of one replica, and so under the guards of every command. */
  #evaluate(
    replica: Replica | undefined,
    covering: Omit<Covering, 'manager'>,
    args: readonly Buffer[],
    run: (call: Call, host: ShareHost) => Outcome,
  ): Outcome {
    if (replica === undefined) return REFUSED;
    const state = this.#state;
    const at = { now: this.#host.now(), wall: this.#host.wall() };
    const { manager } = ringIndexesOf(state, covering.sharding);
    let outcome: Outcome = REFUSED;
    const read = (own: WriteSet): Reply => {
      const host = new ShareHost(state, { manager, ...covering }, own);
      const name = (args[0] ?? EMPTY).toString('latin1', 0, NAME_BYTES_MAX).toLowerCase();
      const call = { name, args, writeSet: new WriteSet(host.view), host, step: STEP };
      // The damage may be in another table than this replica's. The next request finds it marked.
      outcome = unlessBroken(state.host, undefined, () => run(call, host)) ?? REFUSED;
      return OK;
    };
    const reply = readHere(
      state,
      replica,
      { ...readOf(replica.partition, covering.sharding, read), args },
      at,
    );
    if (reply === 'later') return REFUSED;
    return reply instanceof Failure ? reply : outcome;
  }

  /** Calls `then` when each partition has committed an entry of its time, as a read of an expired field does (H1). */
  #commit(
    lapses: ReadonlyMap<Partition, number>,
    sharding: Sharding,
    then: (failure?: Failure) => void,
  ): void {
    let left = lapses.size;
    let failure: Failure | undefined;
    const answer = (reply: Reply): void => {
      if (reply instanceof Failure) failure = reply;
      if ((left -= 1) === 0) then(failure);
    };
    const asker = clientHearing(answer);
    asker.isServer = true;
    if (left === 0) then();
    for (const [partition, time] of lapses)
      this.#data.ask(asker, {
        grows: false,
        ...readOf(partition, sharding, (writeSet) => {
          writeSet.noteLapse(time);
          return OK;
        }),
      });
  }
}

interface Asked {
  readonly request: ShareRequest;
  /** The client's command. */
  readonly args: readonly Buffer[];
  readonly sharding: Sharding;
  /** When the request came. */
  readonly since: Instant;
}

const RESUME = Buffer.from('SEARCHPART');
const NAME_BYTES_MAX = 32;

const readOf = (
  partition: Partition,
  { partitions }: Sharding,
  read: (writeSet: WriteSet) => Reply,
): ReadCommand => ({
  partition,
  slot: slotsOf(partition, partitions).first,
  keys: [],
  args: [RESUME],
  context: DEFAULT_CONTEXT,
  run: { kind: 'read', read: ((_, writeSet: WriteSet) => read(writeSet)) as Read }, // A read gets a write set too.
});

/** If more of a partition's log would have to be searched, its documents count as changed. */
const SEARCHED_BYTES_MAX = 16 << 20;

/**
 * Whether rounds may have changed an index's documents since a share has taken its snapshot (protocol, Y9): whether a
 * key with one of the prefixes is in the committed seal, or in an entry behind `seq` that may finish a round.
 * A round whose seal is not committed is not decided, so no share has seen it.
 */
function isTouchedByRounds(replica: Replica, seq: number, prefixes: readonly string[]): boolean {
  const { table, log, committed } = replica;
  const isCovered = (key: Key): boolean => {
    noteProgress();
    return isHidden(key) ? isSwap({ key }) : prefixes.some((prefix) => nameOf(key).startsWith(prefix));
  };
  if (seq > committed || table.rounds?.former !== undefined) return true;
  if (table.rounds?.seal?.record.effects.some(({ key }) => isCovered(key)) === true) return true;
  for (let next = seq + 1, bytes = 0; next <= committed; next += 1) {
    const entry = log.entryAt(next);
    if (entry === undefined || (bytes += entry.length) > SEARCHED_BYTES_MAX) return true;
    if (hasKey(entry, (key) => key === SEAL_KEY) && hasKey(entry, isCovered)) return true;
  }
  return false;
}

function hasKey(entry: Entry, isWanted: (key: Key) => boolean): boolean {
  for (const effect = new EffectReader(entry); effect.next();) if (isWanted(effect.key)) return true;
  return false;
}
