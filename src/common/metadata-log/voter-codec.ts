/**
 * Encodes and decodes the replication messages of the metadata log: requests ("questions") from coordination servers to
 * the log's voters, and the replies.
 *
 *     u8 type 34 │ u8 version 1 │ u32 length │ MessagePack: a map of the message's fields │ a commit, if it has changes
 *
 * The commit uses the format of `store/commit-record.ts`, including its checksum.
 */
import { lists, mark, position } from '../message/control-fields.ts';
import { decodeCommits, encodeCommit, GENERATION_BYTES } from '../store/commit-record.ts';
import { U48_MAX } from '../wire/fields.ts';
import { pack, unpack } from '../wire/plain-msgpack.ts';
import { type Fields, flag, integer, REFUSED, text, union } from '../wire/shape.ts';
import { type VoterReply, isOfMetadataLog, type MetadataLogPart, type Question } from './voter.ts';

const TYPE = 34;
const VERSION = 1;
const LEAD_BYTES = 6;

const TEXT_MAX = 256;
const NO_GENERATION = Buffer.alloc(GENERATION_BYTES);

/** A `MetadataLogPart` without its changes, which follow it in the frame. */
type Head = Omit<MetadataLogPart, 'changes'>;

const count = integer(0, U48_MAX);
const leader = text(TEXT_MAX);

const metadata: Fields<Omit<Head, 'kind'>> = {
  term: count,
  leader,
  after: position,
  at: position,
  lists,
  isWhole: flag,
};

const question = union<Head | Exclude<Question, MetadataLogPart>>({
  metadata,
  support: { term: count, leader },
  fetch: { term: count },
  sure: { term: count, number: count },
  released: { term: count, at: position, lists },
});

const answer = union<Head | Exclude<VoterReply, MetadataLogPart>>({
  metadata,
  supported: { term: count, isGiven: flag, mark },
  kept: { mark },
  'is-sure': { term: count, number: count },
});

/** Whether a frame has the type byte of this codec. */
export const isVoterMessage = (frame: Buffer): boolean => frame[0] === TYPE;

export function encodeVoterMessage(message: Question | VoterReply): readonly Buffer[] {
  const { changes, ...fields } = 'changes' in message ? message : { ...message, changes: undefined };
  const packed = pack(fields);
  const lead = Buffer.alloc(LEAD_BYTES);
  lead.writeUInt8(TYPE, 0);
  lead.writeUInt8(VERSION, 1);
  lead.writeUInt32BE(packed.length, 2);
  return [lead, packed, ...(changes === undefined ? [] : encodeCommit(changes, 1, NO_GENERATION))];
}

/** Decodes a request to a voter. Undefined if the frame is invalid, or of another version. */
export const decodeQuestion = (frame: Buffer): Question | undefined => decode(frame, question);

/** Decodes a voter's reply. Undefined if the frame is invalid, or of another version. */
export const decodeVoterReply = (frame: Buffer): VoterReply | undefined => decode(frame, answer);

function decode<T extends { readonly kind: string }>(
  frame: Buffer,
  shape: (value: unknown) => Head | T | typeof REFUSED,
): MetadataLogPart | Exclude<T, Head> | undefined {
  if (frame.length < LEAD_BYTES || frame[0] !== TYPE || frame[1] !== VERSION) return undefined;
  const end = LEAD_BYTES + frame.readUInt32BE(2);
  const unpacked = unpack(frame.subarray(LEAD_BYTES, end));
  const message = unpacked === undefined ? REFUSED : shape(unpacked.value);
  if (message === REFUSED) return undefined;
  // The cast is safe, since only a `Head` has the kind `metadata`.
  if (message.kind !== 'metadata') return message as Exclude<T, Head>;
  const [commit] = decodeCommits(frame.subarray(end), NO_GENERATION);
  if (commit?.changes.every(isOfMetadataLog) !== true) return undefined;
  return { ...(message as Head), changes: commit.changes };
}
