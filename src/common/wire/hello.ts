/**
 * The hello: the first frame on a connection between two slaves, in both directions.
 *
 *     u8 type 1 │ u32 magic "PZZP" │ u16 protocol │ text cluster │ text slave │ 16 store │ text nonce │ u8 urgent │ 96 proof
 *
 * The hello identifies the sender of all later frames (protocol N3), and its protocol version. These fields keep their
 * positions in all future versions, and anything appended is ignored. So a slave of another protocol, or from
 * another cluster, can be distinguished from an unrelated program, and the log can name the operator's mistake. The
 * caller must check the sender's identity and proof.
 */
import type { SlaveId, StoreId } from '../ids.ts';
import { FieldReader, FieldWriter, PROOF_BYTES, STORE_BYTES, textBytes } from './fields.ts';
import { PROTOCOL } from './protocol.ts';

export interface Hello {
  readonly clusterId: string;
  readonly slave: SlaveId;
  readonly store: StoreId;
  /** The nonce of this start of the slave (`Boot.nonce`). */
  readonly nonce: string;
  /** Whether this is the connection for frames that must not wait behind data (protocol W7). */
  readonly isUrgent: boolean;
  /** A signature that proves that the sender owns the data directory `store` (`io/store-key.ts`). */
  readonly proof: Buffer;
}

export type DecodedHello =
  | { readonly kind: 'hello'; readonly hello: Hello }
  | { readonly kind: 'other-protocol'; readonly protocol: number }
  | { readonly kind: 'other-cluster'; readonly hello: Hello };

const HELLO_TYPE = 1;

const MAGIC = 0x505a5a50;
const HEAD_BYTES = 1 + 4 + 2;
const FLAG_BYTES = 1;

/** The cluster id and the nonce must be 1 to 64 printable ASCII characters without blanks. Anything else is a `Bug`. */
export function encodeHello({ clusterId, slave, store, nonce, isUrgent, proof }: Hello): Buffer {
  const texts = textBytes(clusterId) + textBytes(slave) + textBytes(nonce);
  const writer = new FieldWriter(HEAD_BYTES + texts + STORE_BYTES + FLAG_BYTES + PROOF_BYTES);
  writer.u8(HELLO_TYPE);
  writer.u32(MAGIC);
  writer.u16(PROTOCOL);
  writer.text(clusterId);
  writer.text(slave);
  writer.store(store);
  writer.text(nonce);
  writer.flag(isUrgent);
  writer.proof(proof);
  return writer.take();
}

/** Decodes a hello for a slave of `clusterId`. Undefined if the frame is not a hello, which is a protocol error. */
export function decodeHello(frame: Buffer, clusterId: string): DecodedHello | undefined {
  const reader = new FieldReader(frame);
  if (reader.u8() !== HELLO_TYPE || reader.u32() !== MAGIC || reader.left < 2) return undefined;
  const protocol = reader.u16();
  if (protocol !== PROTOCOL) return { kind: 'other-protocol', protocol };
  const hello = {
    clusterId: reader.word(),
    slave: reader.slave(),
    store: reader.store(),
    nonce: reader.word(),
    isUrgent: reader.flag(),
    proof: reader.proof(),
  };
  if (!reader.isSound) return undefined;
  return { kind: hello.clusterId === clusterId ? 'hello' : 'other-cluster', hello };
}
