/**
 * The coordination server's machine on a bench: its metadata log is durable when it is told to be, slaves are names
 * whose messages are written by hand, and time moves only when it is moved.
 */
import { epoch, type SlaveId, slaveId } from '../../../src/common/ids.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import type { FenceReply, FromSlave, Registration, ToSlave } from '../../../src/common/message/control.ts';
import { instant, stamp } from '../../../src/common/time.ts';
import type { ClusterSettings, Configuration } from '../../../src/common/view.ts';
import type { Heartbeat } from '../../../src/common/wire/datagram.ts';
import {
  checkInvariants,
  type Effect,
  init,
  type Input,
  type State,
  step,
} from '../../../src/coordination/coordinator.ts';
import type { AdminCommand } from '../../../src/coordination/membership/order.ts';
import type { Policy } from '../../../src/coordination/membership/grace.ts';
import {
  headChange,
  type ClusterMetadata,
  newMetadata,
  readMetadata,
} from '../../../src/coordination/metadata-log.ts';
import { configurationAt } from '../../../src/coordination/state.ts';
import { configuration, type Kind, P, SETTINGS, storeOf } from './slave-bench.ts';

export const CLUSTER_ID = 'c'.repeat(32);

const ONE: ClusterSettings = { ...SETTINGS, partitions: 1 };

type Untimed<Union> = Union extends unknown ? Omit<Union, 'now' | 'wall'> : never;

/** A bench's clock on the wall stands this far from the one that measures. */
export const WALL_AT_ZERO = 1_700_000_000_000;

interface Options {
  readonly settings?: ClusterSettings;
  readonly disk?: MemoryStore;
  readonly now?: number;
  readonly policy?: Policy;
}

function newDisk(settings: ClusterSettings): MemoryStore {
  const disk = createMemoryStore();
  disk.commit([headChange(newMetadata(CLUSTER_ID, settings))], () => undefined);
  disk.completeNext();
  return disk;
}

export class CoordinatorBench {
  readonly settings: ClusterSettings;
  readonly disk: MemoryStore;
  readonly state: State;
  now: number;
  effects: Effect[] = [];
  /** By slave: the control link that it spoke over last. */
  readonly links = new Map<string, number>();
  /** Whose heartbeats come while time passes. */
  readonly beating = new Set<string>();
  /** Whose heartbeats are lost on their way. */
  readonly mute = new Set<string>();
  /** Whose ports nobody reaches. */
  readonly unreachable = new Set<string>();
  readonly #boots = new Map<string, number>();
  #nextLink = 1;
  #sequences = new Map<string, number>();

  constructor({ settings = ONE, disk = newDisk(settings), now = 10_000, policy }: Options = {}) {
    this.settings = settings;
    this.disk = disk;
    this.now = now;
    this.state = init(this.metadata, this.#times(), policy);
  }

  /** What a coordination server that starts now would read. */
  get metadata(): ClusterMetadata {
    const metadata = readMetadata(this.disk);
    invariant(metadata, 'the metadata log is there');
    return metadata;
  }

  get configuration(): Configuration {
    return this.state.view.configurations[P] ?? configuration(0, '');
  }

  get members(): string {
    return this.configuration.members.map(({ slave }) => slave).join('');
  }

  feed(input: Untimed<Input>): readonly Effect[] {
    const effects = step(this.state, { ...input, ...this.#times() });
    checkInvariants(this.state);
    for (const effect of effects) {
      this.effects.push(effect);
      if (effect.kind === 'metadata') this.disk.commit(effect.changes, () => this.feed({ kind: 'durable' }));
      if (effect.kind === 'dial') {
        const trouble = this.unreachable.has(effect.newcomer.slave) ? 'nobody is there' : undefined;
        this.feed({ kind: 'dialled', link: effect.link, trouble });
      }
      if (effect.kind === 'send' && effect.message.kind === 'registered') this.#beatFirst(effect.link);
    }
    return effects;
  }

  /** Who is welcome beats at once. */
  #beatFirst(link: number): void {
    const [name] = [...this.links].find(([, own]) => own === link) ?? [];
    if (name !== undefined && !this.mute.has(name)) this.beat(name);
  }

  #times() {
    return { now: instant(this.now), wall: stamp(WALL_AT_ZERO + this.now) };
  }

  persist(): void {
    while (this.disk.pending > 0) this.disk.completeNext();
  }

  tick(): void {
    const effects = this.feed({ kind: 'tick' });
    if (effects.some(({ kind }) => kind === 'read-heartbeats')) this.feed({ kind: 'heartbeats-read' });
  }

  /** Time passes in ticks, and those who beat do. The metadata log is durable at once. */
  wait(ms: number): void {
    for (const end = this.now + ms; this.now < end;) {
      this.now = Math.min(end, this.now + 50);
      for (const name of this.beating) this.beat(name);
      this.tick();
      this.persist();
    }
  }

  beat(name: string, unheard: readonly SlaveId[] = [], more: Partial<Heartbeat> = {}): void {
    const sequence = (this.#sequences.get(name) ?? 0) + 1;
    this.#sequences.set(name, sequence);
    const heartbeat = {
      clusterId: CLUSTER_ID,
      slave: slaveId(name),
      store: storeOf(name),
      bootNonce: this.nonceOf(name),
      sequence,
      loopCounter: sequence,
      loopLagMs: 0,
      commitHung: false,
      unheard,
      ...more,
    };
    this.feed({ kind: 'heartbeat', heartbeat, from: { host: name, port: 1 } });
  }

  nonceOf(name: string): string {
    return `${name}.${this.#boots.get(name) ?? 1}`;
  }

  /** A new start of this slave: its next registration is of a later boot. */
  reboot(name: string): void {
    this.#boots.set(name, (this.#boots.get(name) ?? 1) + 1);
  }

  /** Over a new link. It is welcome when the metadata log is durable. */
  register(name: string, more: Partial<Registration> = {}, source?: string): number {
    const link = this.#nextLink;
    this.#nextLink += 1;
    this.links.set(name, link);
    const count = this.#boots.get(name) ?? 1;
    const message: Registration = {
      kind: 'register',
      clusterId: CLUSTER_ID,
      slave: slaveId(name),
      store: storeOf(name),
      boot: { count, nonce: this.nonceOf(name) },
      kernelBoot: 'k',
      isSameKernelBoot: true,
      durability: 'fsync',
      host: 'host',
      port: 7000,
      peerPort: 2,
      readPort: 4,
      isLeaving: false,
      registeredForMs: 0,
      pid: 3,
      version: 'of a test',
      epoch: epoch(0),
      adopted: [],
      ...more,
    };
    this.feed({ kind: 'message', link, message, ...(source !== undefined && { source }) });
    return link;
  }

  /** Its process is gone: its link closes, and its port refuses. */
  kill(name: string): void {
    this.beating.delete(name);
    this.feed({ kind: 'link-closed', link: this.links.get(name) ?? 0 });
    this.feed({
      kind: 'probe-refused',
      slave: slaveId(name),
      store: storeOf(name),
      nonce: this.nonceOf(name),
    });
  }

  says(name: string, message: FromSlave): void {
    this.feed({ kind: 'message', link: this.links.get(name) ?? 0, message });
  }

  /** It answers the newest fence that it was sent; a calm one ends as one. */
  answers(name: string, more: Partial<FenceReply> = {}): void {
    const asked = [...this.sent(name, 'fence'), ...this.sent(name, 'calm')];
    const number = epoch(Math.max(...asked.map((message) => message.epoch)));
    const end = { epoch: epoch(0), seq: 0 };
    const reply = {
      partition: P,
      end,
      adopted: this.configuration,
      leases: [],
      unknownLeasesMs: 0,
      ...more,
    };
    this.says(name, { kind: 'fenced', epoch: number, answers: [reply] });
  }

  serves(name: string): void {
    this.says(name, { kind: 'serving', items: [{ partition: P, epoch: this.configuration.epoch }] });
  }

  sent<Name extends ToSlave['kind']>(name: string, kind: Name): readonly Kind<ToSlave, Name>[] {
    const link = this.links.get(name);
    return this.effects
      .flatMap((effect) => (effect.kind === 'send' && effect.link === link ? [effect.message] : []))
      .filter((message): message is Kind<ToSlave, Name> => message.kind === kind);
  }

  lastSent<Name extends ToSlave['kind']>(name: string, kind: Name): Kind<ToSlave, Name> {
    const message = this.sent(name, kind).at(-1);
    invariant(message, `${name} was sent a ${kind}`);
    return message;
  }

  of<Name extends Effect['kind']>(kind: Name): readonly Kind<Effect, Name>[] {
    return this.effects.filter((effect): effect is Kind<Effect, Name> => effect.kind === kind);
  }

  /** Why the order is turned down, or that it is taken: then its operator is answered when that is durable. */
  order(order: AdminCommand): string {
    const before = this.of('order-answer').length;
    this.feed({ kind: 'order', request: 1, order });
    return this.of('order-answer')[before]?.refusal ?? 'taken';
  }

  stageOf(name: string): string | undefined {
    return this.state.view.slaves.get(slaveId(name))?.stage;
  }

  /** It crashes, and another begins with what is durable. */
  restart(): CoordinatorBench {
    const again = new CoordinatorBench({
      settings: this.settings,
      disk: this.disk.crash(),
      now: this.now + 1_000,
    });
    for (const [name, boot] of this.#boots) again.#boots.set(name, boot);
    again.#nextLink = this.#nextLink;
    again.#sequences = new Map(this.#sequences);
    return again;
  }
}

/**
 * Every slave but the `deaf` does what it was told, and for so long what it is told, at once; the metadata log is
 * durable at once. `from`: the first effect that counts. Returns the first that was not obeyed.
 */
export function obey(
  bench: CoordinatorBench,
  ms = 2 * bench.settings.failureTimeoutMs,
  { from = 0, deaf = new Set<string>() } = {},
): number {
  const deafLinks = new Set([...deaf].map((name) => bench.links.get(name)));
  let heard = from;
  for (const end = bench.now + ms; bench.now < end; bench.wait(50)) {
    bench.persist();
    while (heard < bench.effects.length) {
      const effect = bench.effects[heard];
      heard += 1;
      if (effect?.kind === 'send' && !deafLinks.has(effect.link)) obeyOne(bench, effect);
      bench.persist();
    }
  }
  return heard;
}

function obeyOne(bench: CoordinatorBench, { link, message }: Kind<Effect, 'send'>): void {
  const [name] = [...bench.links].find(([, of]) => of === link) ?? [];
  if (name === undefined) return;
  if (message.kind === 'fence' || message.kind === 'calm') {
    const replies = message.partitions.map((partition) => ({
      partition,
      end: { epoch: epoch(0), seq: 0 },
      adopted: configurationAt(bench.state, partition),
      leases: [],
      unknownLeasesMs: 0,
    }));
    bench.says(name, { kind: 'fenced', epoch: message.epoch, answers: replies });
  } else if (message.kind === 'grow') {
    const { epoch: number, partition, members, ownerNonce } = message;
    bench.says(name, {
      kind: 'grown',
      partition,
      configuration: { epoch: number, members, ownerNonce },
    });
  } else if (message.kind === 'drop-grow') {
    const { partition, epoch: number } = message;
    bench.says(name, { kind: 'grow-dropped', partition, epoch: number, why: 'the copy was cancelled' });
  } else if (message.kind === 'view') {
    const items = message.configurations
      .map(({ partition }) => ({ partition, ...configurationAt(bench.state, partition) }))
      .filter(({ members }) => members[0]?.slave === name)
      .map(({ partition, epoch: number }) => ({ partition, epoch: number }));
    if (items.length > 0) bench.says(name, { kind: 'serving', items });
  }
}

/** A healthy cluster of these slaves. */
export function running(names: string, options: Options = {}): CoordinatorBench {
  const bench = new CoordinatorBench(options);
  for (const name of names) start(bench, name);
  obey(bench, 3 * bench.settings.failureTimeoutMs);
  bench.effects = [];
  return bench;
}

/** A new start of this slave registers, and sends heartbeats from now on. */
export function start(bench: CoordinatorBench, name: string, more: Partial<Registration> = {}): void {
  if (bench.links.has(name)) bench.reboot(name);
  bench.register(name, more);
  bench.beating.add(name);
}

/** A cluster of these slaves, founded and served. `roles` are the owner, the copies, and then the others. */
export function founded(
  names: string,
  settings: ClusterSettings = ONE,
): { readonly bench: CoordinatorBench; readonly roles: readonly string[] } {
  const bench = new CoordinatorBench({ settings });
  for (const name of names) {
    bench.register(name);
    bench.beating.add(name);
  }
  bench.wait(2 * settings.failureTimeoutMs);
  const { members } = bench;
  bench.serves(members.charAt(0));
  bench.wait(100);
  bench.effects = [];
  const others = names.split('').filter((name) => !members.includes(name));
  return { bench, roles: [...members.split(''), ...others] };
}
