/**
 * The binary layout of each item in a message between slaves. Items are in the frame's *head*, the part before any log
 * entries. `messages.ts` explains each message and field below, and `codec.ts` has the type byte of each frame. Numbers
 * are big-endian; texts and store ids are encoded by `common/wire/fields.ts`.
 *
 *     ack        u16 partition │ u48 epoch │ u48 seq │ f64 echo │ u8 is gap
 *     ping       u16 partition │ u48 epoch │ f64 stamp
 *     pong       u16 partition │ u48 epoch            (and renewed)
 *     renew      u16 partition │ u48 epoch │ f64 lead
 *     commit     u16 partition │ u48 epoch │ u48 committed
 *     vote-request   u16 partition │ u48 epoch │ u48 number
 *     vote       u16 partition │ u48 epoch │ u48 number │ u8 vote (0: yes, 1: too little space, 2: veto)
 *     candidacy  u16 partition │ u48 epoch │ u8 is trial │ u48 released │ u48 end's epoch │ u48 end's seq
 *     support    u16 partition │ u48 epoch │ u8 is trial │ u8 is given │ u48 highest │ f64 stamp
 *     position   u16 partition │ u48 epoch │ u48 round │ u48 end's epoch │ u48 end's seq │ u48 committed │
 *                u8 turns │ (u48 epoch │ u48 seq) …
 *     probe      u16 partition │ f64 stamp │ u48 epoch │ u48 since (0: never forfeited) │ text owner's nonce │
 *                u16 members │ (text slave │ 16 store) …
 *     elected    u16 partition │ the configuration, as in a probe
 *     place      u48 epoch │ u48 committed            (an append's entry names its partition itself)
 *
 * A list has no length field, and runs to the end of the head. In requests (append, ping, renew, probe, query) an f64
 * precedes the list: the send time, by the sender's clock. Replies (pong, renewed, position, version) echo it. A renew
 * has a second f64: the send time of the renewal that it builds on, or -1.
 *
 * The other frames are about one partition, and begin with u16 partition │ u48 epoch. Frames marked * end with log
 * entries. `catch-up` brings a follower's log up to date. The `copy-` frames build a new replica (learner), by a
 * partial (`onward`) or full (`anew`) sync, and `grow` is the epoch that identifies this attempt.
 *
 *     catch-up *     u48 round │ f64 sent at │ u8 is last │ if so: u48 end's epoch │ u48 end's seq
 *     fetch          u48 after
 *     fetched *      u48 after │ u8 is too old
 *     take-over      u48 highest
 *     copy-begin     u48 grow │ u8 mode (0: ask, 1: onward, 2: anew) │ u48 base's epoch │ u48 base's seq
 *     copy-offer     u48 grow │ u48 epoch │ u48 seq of what the learner has
 *     copy-state     u48 grow │ u48 next part │ u8 is onward │ u48 base's epoch │ u48 base's seq
 *     copy-part *    u48 grow │ u48 number │ u48 committed │ u8 is last
 *                    one entry: the records are its effects, and it has all dedup entries and the partition's clock
 */
import type { Epoch } from '../../common/ids.ts';
import type { Configuration, Member } from '../../common/view.ts';
import { type FieldReader, type FieldWriter, STORE_BYTES, textBytes } from '../../common/wire/fields.ts';
import { isSound, MEMBERS_MAX } from '../../common/wire/configuration-check.ts';
import {
  type AckItem,
  type CandidacyItem,
  type CommitItem,
  type EpochItem,
  type PingItem,
  type PositionItem,
  type ProbeItem,
  type RenewItem,
  type SupportItem,
  TURNS_MAX,
  type VoteItem,
  type VoteRequestItem,
  VOTES,
} from './messages.ts';
import type { AdoptedConfiguration } from '../../common/message/control.ts';
import type { Position } from '../log/position.ts';

export interface Layout<T> {
  bytes(item: T): number;
  write(writer: FieldWriter, item: T): void;
  read(reader: FieldReader): T;
}

const EPOCH_BYTES = 6;
export const EPOCH_ITEM_BYTES = 2 + EPOCH_BYTES;
export const POSITION_BYTES = 6 + 6;

export function writePosition(writer: FieldWriter, { epoch, seq }: Position): void {
  writer.u48(epoch);
  writer.u48(seq);
}

export const readPosition = (reader: FieldReader): Position => ({ epoch: reader.epoch(), seq: reader.u48() });

export const epochItem: Layout<EpochItem> = {
  bytes: () => EPOCH_ITEM_BYTES,
  write(writer, { partition, epoch }) {
    writer.u16(partition);
    writer.u48(epoch);
  },
  read: (reader) => ({ partition: reader.partition(), epoch: reader.epoch() }),
};

/** The metadata that an `append` frame carries for each entry. */
export interface EntryPosition {
  readonly epoch: Epoch;
  readonly committed: number;
}

export const place: Layout<EntryPosition> = {
  bytes: () => EPOCH_BYTES + 6,
  write(writer, { epoch, committed }) {
    writer.u48(epoch);
    writer.u48(committed);
  },
  read: (reader) => ({ epoch: reader.epoch(), committed: reader.u48() }),
};

export const ackItem: Layout<AckItem> = {
  bytes: () => EPOCH_ITEM_BYTES + 6 + 8 + 1,
  write(writer, item) {
    epochItem.write(writer, item);
    writer.u48(item.seq);
    writer.f64(item.echo);
    writer.flag(item.isGap);
  },
  read: (reader) => ({
    partition: reader.partition(),
    epoch: reader.epoch(),
    seq: reader.u48(),
    echo: reader.f64(),
    isGap: reader.flag(),
  }),
};

export const pingItem: Layout<PingItem> = {
  bytes: () => EPOCH_ITEM_BYTES + 8,
  write(writer, item) {
    epochItem.write(writer, item);
    writer.f64(item.stamp);
  },
  read: (reader) => ({ partition: reader.partition(), epoch: reader.epoch(), stamp: reader.stamp() }),
};

export const renewItem: Layout<RenewItem> = {
  bytes: () => EPOCH_ITEM_BYTES + 8,
  write(writer, item) {
    epochItem.write(writer, item);
    writer.f64(item.lead);
  },
  read: (reader) => ({ partition: reader.partition(), epoch: reader.epoch(), lead: reader.f64() }),
};

export const commitItem: Layout<CommitItem> = {
  bytes: () => EPOCH_ITEM_BYTES + 6,
  write(writer, item) {
    epochItem.write(writer, item);
    writer.u48(item.committed);
  },
  read: (reader) => ({ partition: reader.partition(), epoch: reader.epoch(), committed: reader.u48() }),
};

export const voteRequestItem: Layout<VoteRequestItem> = {
  bytes: () => EPOCH_ITEM_BYTES + 6,
  write(writer, item) {
    epochItem.write(writer, item);
    writer.u48(item.number);
  },
  read: (reader) => ({ partition: reader.partition(), epoch: reader.epoch(), number: reader.u48() }),
};

export const voteItem: Layout<VoteItem> = {
  bytes: () => EPOCH_ITEM_BYTES + 6 + 1,
  write(writer, item) {
    voteRequestItem.write(writer, item);
    writer.u8(VOTES.indexOf(item.vote));
  },
  read(reader) {
    const request = voteRequestItem.read(reader);
    const vote = VOTES[reader.u8()];
    if (vote === undefined) reader.refuse();
    return { ...request, vote: vote ?? 'veto' };
  },
};

export const candidacyItem: Layout<CandidacyItem> = {
  bytes: () => EPOCH_ITEM_BYTES + 1 + EPOCH_BYTES + POSITION_BYTES,
  write(writer, item) {
    epochItem.write(writer, item);
    writer.flag(item.isTrial);
    writer.u48(item.released);
    writePosition(writer, item.end);
  },
  read: (reader) => ({
    partition: reader.partition(),
    epoch: reader.epoch(),
    isTrial: reader.flag(),
    released: reader.epoch(),
    end: readPosition(reader),
  }),
};

export const supportItem: Layout<SupportItem> = {
  bytes: () => EPOCH_ITEM_BYTES + 1 + 1 + EPOCH_BYTES + 8,
  write(writer, item) {
    epochItem.write(writer, item);
    writer.flag(item.isTrial);
    writer.flag(item.isGiven);
    writer.u48(item.highest);
    writer.f64(item.stamp);
  },
  read: (reader) => ({
    partition: reader.partition(),
    epoch: reader.epoch(),
    isTrial: reader.flag(),
    isGiven: reader.flag(),
    highest: reader.epoch(),
    stamp: reader.stamp(),
  }),
};

export const positionItem: Layout<PositionItem> = {
  bytes: ({ turns }) => EPOCH_ITEM_BYTES + 6 + POSITION_BYTES + 6 + 1 + turns.length * POSITION_BYTES,
  write(writer, item) {
    epochItem.write(writer, item);
    writer.u48(item.round);
    writePosition(writer, item.end);
    writer.u48(item.committed);
    writer.u8(item.turns.length);
    for (const turn of item.turns) writePosition(writer, turn);
  },
  read: (reader) => ({
    partition: reader.partition(),
    epoch: reader.epoch(),
    round: reader.u48(),
    end: readPosition(reader),
    committed: reader.u48(),
    turns: readTurns(reader),
  }),
};

function readTurns(reader: FieldReader): readonly Position[] {
  const count = reader.u8();
  if (count > TURNS_MAX) reader.refuse();
  const turns: Position[] = [];
  // After an error the reader has nothing left.
  while (turns.length < count && reader.left > 0) turns.push(readPosition(reader));
  if (turns.length < count) reader.refuse();
  return turns;
}

export const probeItem: Layout<ProbeItem> = {
  bytes: ({ configuration }) => 2 + 8 + configurationBytes(configuration),
  write(writer, { partition, stamp, configuration }) {
    writer.u16(partition);
    writer.f64(stamp);
    writeConfiguration(writer, configuration);
  },
  read: (reader) => ({
    partition: reader.partition(),
    stamp: reader.stamp(),
    configuration: readConfiguration(reader),
  }),
};

export const electedItem: Layout<AdoptedConfiguration> = {
  bytes: ({ configuration }) => 2 + configurationBytes(configuration),
  write(writer, { partition, configuration }) {
    writer.u16(partition);
    writeConfiguration(writer, configuration);
  },
  read: (reader) => ({ partition: reader.partition(), configuration: readConfiguration(reader) }),
};

function writeConfiguration(writer: FieldWriter, configuration: Configuration): void {
  writer.u48(configuration.epoch);
  writer.u48(configuration.since ?? 0);
  writer.text(configuration.ownerNonce);
  writer.u16(configuration.members.length);
  for (const { slave, store } of configuration.members) {
    writer.text(slave);
    writer.store(store);
  }
}

function configurationBytes({ ownerNonce, members }: Configuration): number {
  let bytes = 2 * EPOCH_BYTES + textBytes(ownerNonce) + 2;
  for (const { slave } of members) bytes += textBytes(slave) + STORE_BYTES;
  return bytes;
}

function readConfiguration(reader: FieldReader): Configuration {
  const epoch = reader.epoch();
  const since = reader.epoch();
  const ownerNonce = reader.text();
  const count = reader.u16();
  if (count > MEMBERS_MAX) reader.refuse();
  const members: Member[] = [];
  // After an error the reader has nothing left. So a count that is too high ends the loop, too.
  while (members.length < count && reader.left > 0) {
    members.push({ slave: reader.slave(), store: reader.store() });
  }
  const configuration = { epoch, members, ownerNonce, ...(since > 0 && { since }) };
  if (members.length < count || !isSound(configuration)) reader.refuse();
  return configuration;
}
