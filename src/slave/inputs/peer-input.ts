/**
 * Routes each peer message to its replica, after checking the sender.
 *
 * A message is accepted only if the partition's configuration lists its sender, with the same store id (N3). Other
 * messages are dropped. The sender retries, and its cluster view will have caught up by then.
 */
import type { Partition, SlaveId, StoreId } from '../../common/ids.ts';
import { onCopyBegin, onCopyPart } from '../migration/receiver.ts';
import { onCopyOffer, onCopyState, onLearnerAck } from '../migration/sender.ts';
import type { AckItem, PeerMessage, ProbeItem } from '../peers/messages.ts';
import { onAppend, onCommit, onFetch, onCatchUp, onProbe } from '../replication/follower.ts';
import { onAck, onFetched, onPeerLink, onPosition } from '../replication/owner.ts';
import { onPing, onPong } from '../replication/leases.ts';
import { forgetRolls, onRenew, onRenewed } from '../replication/renewal.ts';
import { growOf, learningOf, type Replica } from '../replication/replica.ts';
import { onElected } from '../control/elected.ts';
import { isPartition, replicaAt, replicasOf, type State } from '../state.ts';

export function onPeerOpened(state: State, slave: SlaveId, store: StoreId): void {
  state.links.set(slave, store);
  state.quarantine.linkedOnce.add(slave);
  state.health.links.delete(slave);
  forgetRolls(state.host, slave);
  for (const replica of replicasOf(state)) {
    if (isMember(replica, slave, store)) onPeerLink(replica, slave, state.host);
  }
}

const isMember = (replica: Replica, slave: SlaveId, store: StoreId): boolean =>
  replica.peers.get(slave)?.member.store === store;

export function onPeer(state: State, from: SlaveId, messages: readonly PeerMessage[]): void {
  const store = state.links.get(from);
  if (store === undefined) return;
  for (const message of messages) converse(state, { from, store }, message);
}

interface Speaker {
  readonly from: SlaveId;
  readonly store: StoreId;
}

type Of<K extends PeerMessage['kind']> = Extract<PeerMessage, { readonly kind: K }>;

type Handlers = {
  readonly [K in PeerMessage['kind']]: (state: State, speaker: Speaker, message: Of<K>) => void;
};

function converse(state: State, speaker: Speaker, message: PeerMessage): void {
  // The cast is safe, because the handler was chosen by the message's kind.
  const hear = handlers[message.kind] as (state: State, speaker: Speaker, message: PeerMessage) => void;
  hear(state, speaker, message);
}

const handlers: Handlers = {
  append(state, speaker, message) {
    state.hasFollowed = true;
    onAppend(({ partition }) => sharedOrLearnt(state, speaker, partition), speaker.from, message, state.host);
  },
  ack(state, speaker, { items }) {
    for (const item of items) acknowledge(state, speaker, item);
  },
  renew(state, speaker, message) {
    onRenew((index) => sharedAt(state, speaker, index), speaker.from, message, state.host);
  },
  renewed(state, speaker, message) {
    onRenewed((index) => sharedAt(state, speaker, index), speaker.from, message, state.host);
  },
  ping(state, speaker, message) {
    onPing((index) => sharedAt(state, speaker, index), speaker.from, message, state.host);
  },
  pong(state, speaker, message) {
    state.health.links.get(speaker.from)?.answered(message.echo, state.host.now);
    onPong((index) => sharedAt(state, speaker, index), speaker.from, message, state.host);
  },
  commit(state, speaker, { items }) {
    for (const item of items) {
      const replica = sharedOrLearnt(state, speaker, item.partition);
      if (replica !== undefined) onCommit(replica, speaker.from, item, state.host);
    }
  },
  probe(state, speaker, { sentAt, items }) {
    for (const item of items) beProbed(state, speaker, sentAt, item);
  },
  position(state, speaker, { echo, items }) {
    forShared(state, speaker, items, (replica, item) => {
      onPosition(replica, { from: speaker.from, echo }, item, state.host);
    });
  },
  'catch-up'(state, speaker, { item }) {
    forShared(state, speaker, [item], (replica) => {
      onCatchUp(replica, speaker.from, item, state.host);
    });
  },
  fetch(state, speaker, message) {
    forShared(state, speaker, [message], (replica) => {
      onFetch(replica, speaker.from, message, state.host);
    });
  },
  fetched(state, speaker, { item }) {
    forShared(state, speaker, [item], (replica) => {
      onFetched(replica, speaker.from, item, state.host);
    });
  },
  round(state, { from }, { bytes }) {
    state.extra.push({ kind: 'round', from, bytes });
  },

  // The messages from here to `elected` are used by only some replication protocols.
  query(state, speaker, { sentAt, items }) {
    forShared(state, speaker, items, (replica, item) => {
      state.host.protocol.strongReads?.onQuery(replica, { from: speaker.from, sentAt }, item, state.host);
    });
  },
  version(state, speaker, { echo, items }) {
    forShared(state, speaker, items, (replica, item) => {
      state.host.protocol.strongReads?.onVersion(replica, echo, item, state.host);
    });
  },
  'vote-request'(state, speaker, { items }) {
    forShared(state, speaker, items, (replica, item) => {
      state.host.protocol.voting?.onRequest(replica, speaker.from, item, state.host);
    });
  },
  vote(state, speaker, { items }) {
    forShared(state, speaker, items, (replica, item) => {
      state.host.protocol.voting?.onVote(replica, speaker.from, item, state.host);
    });
  },
  candidacy(state, { from }, { items }) {
    const { host } = state;
    // A slave may vote before it has learnt that it is a member (R6). The candidate checks who is eligible.
    for (const item of items)
      if (isPartition(state, item.partition))
        host.protocol.elections?.onCandidacy(replicaAt(state, item.partition), from, item, host);
  },
  support(state, { from, store }, { items }) {
    for (const item of items) {
      const replica = state.replicas[item.partition];
      if (replica !== undefined)
        state.host.protocol.elections?.onSupport(replica, { slave: from, store }, item, state.host);
    }
  },
  'take-over'(state, speaker, message) {
    forShared(state, speaker, [message], (replica) => {
      state.host.protocol.elections?.onTakeOver(replica, speaker.from, message, state.host);
    });
  },
  elected(state, { from }, { items }) {
    onElected(state, from, items);
  },

  'copy-begin'(state, { from, store }, message) {
    if (isPartition(state, message.partition))
      onCopyBegin(replicaAt(state, message.partition), { slave: from, store }, message, state.host);
  },
  'copy-offer'(state, speaker, message) {
    const replica = taughtAt(state, speaker, message.partition);
    if (replica !== undefined) onCopyOffer(replica, speaker.from, message, state.host);
  },
  'copy-state'(state, speaker, message) {
    const replica = taughtAt(state, speaker, message.partition);
    if (replica !== undefined) onCopyState(replica, speaker.from, message, state.host);
  },
  'copy-part'(state, { from, store }, { part }) {
    const replica = state.replicas[part.partition];
    if (replica !== undefined && learningOf(replica)?.owner.store === store)
      onCopyPart(replica, from, part, state.host);
  },
};

/** Calls `then` for each item whose sender is a member of the partition's configuration. */
function forShared<Item extends { readonly partition: Partition }>(
  state: State,
  speaker: Speaker,
  items: readonly Item[],
  then: (replica: Replica, item: Item) => void,
): void {
  for (const item of items) {
    const replica = sharedAt(state, speaker, item.partition);
    if (replica !== undefined) then(replica, item);
  }
}

function beProbed(state: State, { from, store }: Speaker, sentAt: number, item: ProbeItem): void {
  const isMembers = item.configuration.members.some(
    (member) => member.slave === from && member.store === store,
  );
  if (isMembers && isPartition(state, item.partition))
    onProbe(replicaAt(state, item.partition), { from, sentAt }, item, state.host);
}

/** The replica, if the sender is a member of its configuration. */
function sharedAt({ replicas }: State, { from, store }: Speaker, index: Partition): Replica | undefined {
  const replica = replicas[index];
  return replica !== undefined && isMember(replica, from, store) ? replica : undefined;
}

/** The replica, if this slave is copying the partition to the sender. */
function taughtAt({ replicas }: State, { from, store }: Speaker, index: Partition): Replica | undefined {
  const replica = replicas[index];
  const learner = replica && growOf(replica)?.learner.member;
  return learner?.slave === from && learner.store === store ? replica : undefined;
}

function sharedOrLearnt(state: State, { from, store }: Speaker, index: Partition): Replica | undefined {
  const replica = state.replicas[index];
  if (replica === undefined) return undefined;
  const learning = learningOf(replica);
  const isTeacher = learning?.owner.slave === from && learning.owner.store === store;
  return isTeacher || isMember(replica, from, store) ? replica : undefined;
}

function acknowledge(state: State, speaker: Speaker, item: AckItem): void {
  const taught = taughtAt(state, speaker, item.partition);
  if (taught !== undefined) return onLearnerAck(taught, item, state.host);
  const shared = sharedAt(state, speaker, item.partition);
  if (shared !== undefined) onAck(shared, speaker.from, item, state.host);
}
