/**
 * The binary format of an archive object.
 *
 *     "PZAR" │ u8 format │ u8 1 if encrypted │ body │ SHA-256 of the object's name and all before
 *     body       Brotli of (u32 length │ head in JSON │ payload)
 *     encrypted  12 bytes of nonce │ the body in AES-256-GCM, with the name as associated data │ 16 bytes of tag
 *
 * The hash detects an object that was modified or renamed. With a key, an object cannot be forged either.
 */
import { createCipheriv, createDecipheriv, createHash, hkdfSync, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { brotliCompress, brotliDecompress, constants } from 'node:zlib';

import { FORMAT as DATA_FORMAT } from '../../storage/format.ts';
import { REFUSED, type Shape } from '../../common/wire/shape.ts';
import { ArchiveError } from '../error.ts';
import type { Head } from '../objects.ts';

/** Format 2 adds the cuts of a ring, without which a replay would tear rounds. */
export const FORMAT = 2;

const MAGIC = Buffer.from('PZAR');
const LEAD_BYTES = MAGIC.length + 2;
const HASH_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const CIPHER = 'aes-256-gcm';

/** Higher qualities take several times as long, and the archiver may share a machine with a server. */
const BROTLI = { params: { [constants.BROTLI_PARAM_QUALITY]: 1 }, chunkSize: 1 << 18 };

/** What every object of a cluster's archive begins with. */
export const headFor = (cluster: string): Head => ({ cluster, level: DATA_FORMAT });

export const LATER_VERSION = 'is of a later version of Piazza: use its piazza-archive';

export interface ArchiveKey {
  readonly bytes: Buffer;
  /** A fingerprint that tells keys apart without revealing them. */
  readonly check: string;
}

export interface Opened<Its extends Head> {
  readonly head: Its;
  readonly payload: Buffer;
}

export function keyOf(secret: string): ArchiveKey {
  const derived = (purpose: string, length: number): Buffer =>
    Buffer.from(hkdfSync('sha256', Buffer.from(secret, 'latin1'), 'piazza-archive', purpose, length));
  return { bytes: derived('objects', 32), check: derived('check', 8).toString('hex') };
}

const hashOf = (name: string, pieces: readonly Buffer[]): Buffer =>
  pieces.reduce((hash, piece) => hash.update(piece), createHash('sha256').update(name)).digest();

export async function seal(
  name: string,
  { head, payload }: { readonly head: Head; readonly payload: readonly Buffer[] },
  key: ArchiveKey | undefined,
): Promise<Buffer> {
  const json = Buffer.from(JSON.stringify(head));
  const length = Buffer.alloc(4);
  length.writeUInt32BE(json.length);
  const body = await promisify(brotliCompress)(Buffer.concat([length, json, ...payload]), BROTLI);
  const lead = Buffer.from([...MAGIC, FORMAT, Number(key !== undefined)]);
  const pieces = [lead, ...(key === undefined ? [body] : encrypted(name, body, key))];
  return Buffer.concat([...pieces, hashOf(name, pieces)]);
}

function encrypted(name: string, body: Buffer, key: ArchiveKey): readonly Buffer[] {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key.bytes, nonce).setAAD(Buffer.from(name));
  return [nonce, cipher.update(body), cipher.final(), cipher.getAuthTag()];
}

/** Verifies an object's checksum, which needs no key. */
export const isIntact = (name: string, bytes: Buffer): boolean =>
  bytes.length >= LEAD_BYTES + HASH_BYTES &&
  hashOf(name, [bytes.subarray(0, -HASH_BYTES)]).equals(bytes.subarray(-HASH_BYTES));

/** @throws ArchiveError, whose message begins with the object's name. */
export async function unseal<Its extends Head>(
  name: string,
  bytes: Buffer,
  shape: Shape<Its>,
  key: ArchiveKey | undefined,
): Promise<Opened<Its>> {
  const refusal = (why: string): ArchiveError => new ArchiveError(`${name} ${why}`);
  const isOurs = bytes.subarray(0, MAGIC.length).equals(MAGIC);
  if (!isOurs || !isIntact(name, bytes))
    throw refusal(
      'was altered: it does not match its checksum. Without it, "list" says what can be restored',
    );
  if (bytes.readUInt8(MAGIC.length) > FORMAT) throw refusal(LATER_VERSION);
  if (bytes[MAGIC.length + 1] !== Number(key !== undefined))
    throw refusal(
      key === undefined ? 'is encrypted: give --key-file' : 'is not encrypted, though a key is given',
    );
  const opened = await open(name, bytes.subarray(LEAD_BYTES, -HASH_BYTES), key).catch(() => undefined);
  const head = shape(opened?.head);
  if (opened === undefined || head === REFUSED)
    throw refusal(key === undefined ? 'was altered: it cannot be read' : 'was altered, or has another key');
  if (head.level > DATA_FORMAT) throw refusal(LATER_VERSION);
  return { head, payload: opened.payload };
}

async function open(
  name: string,
  body: Buffer,
  key: ArchiveKey | undefined,
): Promise<{ readonly head: unknown; readonly payload: Buffer }> {
  const packed = key === undefined ? body : decrypted(name, body, key);
  const plain = await promisify(brotliDecompress)(packed, { chunkSize: BROTLI.chunkSize });
  const end = 4 + plain.readUInt32BE();
  return { head: JSON.parse(plain.toString('utf8', 4, end)), payload: plain.subarray(end) };
}

function decrypted(name: string, body: Buffer, key: ArchiveKey): Buffer {
  const nonce = body.subarray(0, NONCE_BYTES);
  const decipher = createDecipheriv(CIPHER, key.bytes, nonce, { authTagLength: TAG_BYTES });
  decipher.setAAD(Buffer.from(name)).setAuthTag(body.subarray(-TAG_BYTES));
  return Buffer.concat([decipher.update(body.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]);
}
