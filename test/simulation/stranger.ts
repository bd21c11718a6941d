/**
 * A stranger: it reaches every port and knows everything that the cluster says about itself, but has no slave's key.
 *
 *     registers as a slave, beats as one, greets others as one      turned away at the door (I8)
 *     registers a store of its own, under any id, with any epoch    refused, or dialled in vain (I7)
 *     says whatever slaves say, on links of its own                 is taken for nobody
 *
 * What it says it has heard from slaves, and says it under other epochs. It gives itself no address at which anybody
 * could be reached: whoever can be reached is a slave like any other, and may hold data.
 */
import { epoch, type Epoch, type Partition, slaveId, type StoreId, storeId } from '../../src/common/ids.ts';
import { helloClaim, voterClaim, registrationClaim } from '../../src/common/message/claims.ts';
import type { FromSlave, Registration } from '../../src/common/message/control.ts';
import type { Member } from '../../src/common/view.ts';
import { U48_MAX } from '../../src/common/wire/fields.ts';
import type { PeerMessage } from '../../src/slave/peers/messages.ts';
import type { Cluster } from './cluster.ts';
import { signedBy } from './signatures.ts';
import type { SlaveProcess } from './slave.ts';

/** Between two visits, and for how long it stays. */
const PAUSE_MS = { least: 20, most: 400 };
const STAY_MS = { least: 1, most: 3_000 };

/** What it says at a time. */
const WORDS = 4;

/** Some are seldom said, and do the most harm. */
const WORST: readonly FromSlave[] = [
  { kind: 'failed', why: 'a stranger says so' },
  { kind: 'leaving' },
  { kind: 'hand-over' },
  { kind: 'vetoing', isOn: true },
];

/** Nobody has a newer metadata log. */
const LATEST = U48_MAX;

/** Begins as no slave's store does. */
const OWN_STORES = 'e'.repeat(24);

export const isStrangers = (store: string): boolean => store.startsWith(OWN_STORES);

export class Stranger {
  readonly #cluster: Cluster;
  /** The last of each kind. */
  readonly #told = new Map<FromSlave['kind'], FromSlave>(WORST.map((message) => [message.kind, message]));
  readonly #said = new Map<PeerMessage['kind'], PeerMessage>();
  #stores = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** What a slave tells the coordination server. */
  overhearControl(message: FromSlave): void {
    if (message.kind !== 'register') this.#told.set(message.kind, message);
  }

  /** What a slave says to another. */
  overhearPeer(message: PeerMessage): void {
    this.#said.set(message.kind, message);
  }

  /** Comes back again and again until then: as the first to the coordination server, and to the second. */
  haunt(claimed: SlaveProcess, greeted: SlaveProcess, until: number): void {
    const { world, isAtPeace } = this.#cluster;
    if (isAtPeace || world.now >= until) return;
    this.#visit(this.#claiming(claimed));
    this.#visit(this.#ownRegistration(claimed));
    this.#beat(claimed);
    if (claimed !== greeted) this.#greet(claimed, greeted);
    world.in(world.between(PAUSE_MS.least, PAUSE_MS.most), () => this.haunt(claimed, greeted, until));
  }

  /** On a link of its own it registers, and then says whatever slaves say. */
  #visit(registration: Registration): void {
    const { world, control, coordination } = this.#cluster;
    const link = control.openForStranger(coordination);
    control.tellAsStranger(link, registration);
    const [known, number] = [[...this.#told.values()], this.#anyEpoch()];
    for (let said = 0; said < WORDS; said += 1)
      control.tellAsStranger(link, withEpoch(world.pick(known), number));
    world.in(world.between(STAY_MS.least, STAY_MS.most), () => control.hangUp(link));
  }

  /** All that the slave would say itself, except for the signature. */
  #claiming(claimed: SlaveProcess): Registration {
    return this.#signed({ ...claimed.registration(), epoch: this.#anyEpoch() }, this.newStore());
  }

  #ownRegistration(claimed: SlaveProcess): Registration {
    const { world, coordination } = this.#cluster;
    const store = this.newStore();
    const slave = world.chance(50) ? claimed.id : slaveId(`x${this.#stores}`);
    const number = this.#anyEpoch();
    const adopted = coordination.state.view.configurations.map((configuration, index) => ({
      partition: index as Partition, // An index of configurations is a partition.
      configuration: { ...configuration, epoch: number },
    }));
    const boot = { count: world.between(1, 100), nonce: `stranger.${this.#stores}` };
    const itself = { slave, store, boot, host: 'nowhere', epoch: number, adopted };
    const registration = { ...claimed.registration(), ...itself };
    // A server with an empty directory has to believe whoever claims a metadata log. Only the secret protects it.
    const mayHavePassword = coordination.voter.mark.lists.length > 0;
    return this.#signed(
      mayHavePassword ? this.withVoter(registration) : { ...registration, voter: undefined },
      store,
    );
  }

  /** It says that it has the newest metadata log, and that nobody else has a vote. */
  withVoter(registration: Registration): Registration {
    const store = this.newStore();
    const at = { term: LATEST, number: LATEST };
    const proof = signedBy(store, voterClaim(store, registration)).toString('base64');
    return {
      ...registration,
      voter: { store, proof, mark: { term: LATEST, at, lists: [[store]], isWhole: true } },
    };
  }

  #signed(registration: Registration, store: StoreId): Registration {
    return { ...registration, proof: signedBy(store, registrationClaim(registration)).toString('base64') };
  }

  #beat(claimed: SlaveProcess): void {
    const { clusterId } = this.#cluster.coordination.state.view;
    const { id: slave, nonce: bootNonce, directory } = claimed;
    const counts = { sequence: U48_MAX, loopCounter: U48_MAX, loopLagMs: 0, commitHung: false, unheard: [] };
    this.#cluster.control.carryHeartbeat(
      { clusterId, slave, store: directory.store, bootNonce, ...counts },
      undefined,
    );
  }

  #greet({ id: slave, nonce, directory: { store } }: SlaveProcess, greeted: SlaveProcess): void {
    const { peers, coordination, world } = this.#cluster;
    const { clusterId } = coordination.state.view;
    const hello = { clusterId, slave, store, nonce, isUrgent: false };
    const to: Member = { slave: greeted.id, store: greeted.directory.store };
    peers.greetAsStranger(
      greeted,
      { ...hello, proof: signedBy(this.newStore(), helloClaim(hello, to)) },
      () => {
        const [known, number] = [[...this.#said.values()], this.#anyEpoch()];
        return Array.from({ length: WORDS }, () => withEpoch(world.pick(known), number));
      },
    );
  }

  newStore(): StoreId {
    this.#stores += 1;
    return storeId(OWN_STORES + `${this.#stores}`.padStart(8, '0'));
  }

  /**
   * Until a partition has been given out, anybody may know that the metadata log is an old one, and the coordination
   * server stops (N4). So it claims no later epoch before that.
   */
  #anyEpoch(): Epoch {
    const { world, coordination } = this.#cluster;
    const { lastNumber, view } = coordination.state;
    const isFounded = view.configurations.some((configuration) => configuration.epoch > 0);
    return epoch(isFounded ? world.pick([0, lastNumber, lastNumber + 1, lastNumber + 50, 2 ** 47]) : 0);
  }
}

/** The same message, about another epoch wherever it names one. */
function withEpoch<Value>(value: Value, number: Epoch): Value {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => withEpoch(item, number)) as Value;
  const fields = Object.entries(value).map(([name, one]: [string, unknown]) => [
    name,
    name === 'epoch' ? number : withEpoch(one, number),
  ]);
  return Object.fromEntries(fields) as Value; // It has the fields that it had.
}
