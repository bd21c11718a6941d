/**
 * Lets a slave prove that it owns a store (a data directory). The store's id is the fingerprint of a public key, and
 * the slave signs its claims with the matching private key, which never leaves that directory.
 *
 *     private key ──► public key ──► 0000 │ 112 bits of its SHA-256: the store's id
 *          └── signs a claim ──► proof: 32 bytes public key │ 64 bytes signature
 *
 * Stores of earlier versions have a random id and no key. They need no proof, so nothing protects them from a slave that
 * claims to have the same store.
 */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  sign,
  verify,
} from 'node:crypto';

import { type StoreId, storeId } from '../ids.ts';
import type { Claim } from '../message/claims.ts';
import { PROOF_BYTES } from '../wire/fields.ts';

const PUBLIC = { format: 'der', type: 'spki' } as const;
const PRIVATE = { format: 'der', type: 'pkcs8' } as const;
const KEY_BYTES = 32;
const FINGERPRINT_DIGITS = 28;
/** The prefix of ids that are fingerprints. One in 65,536 of the earlier, random ids also has it. */
const KEYED = '0000';

const bytesOf = (claim: Claim): Buffer => Buffer.from(JSON.stringify(claim));

/**
 * A new store's id and private key.
 *
 * The keys are exported by the call that generates them. Node 20 deadlocks if a garbage collection happens during a
 * later export of a new key.
 */
export function newStoreKey(): { readonly store: StoreId; readonly secret: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519', {
    publicKeyEncoding: PUBLIC,
    privateKeyEncoding: PRIVATE,
  });
  return { store: fingerprintOf(rawOf(publicKey)), secret: privateKey.toString('base64') };
}

export type Prove = (claim: Claim) => Buffer;

/** Signs claims with the private key of a store. `secret` is undefined for stores without one. */
export function proverOf(secret: string | undefined): Prove {
  if (secret === undefined) return () => Buffer.alloc(PROOF_BYTES);
  const key = createPrivateKey({ key: Buffer.from(secret, 'base64'), ...PRIVATE });
  const raw = rawOf(createPublicKey(key).export(PUBLIC));
  return (claim) => Buffer.concat([raw, sign(undefined, bytesOf(claim), key)]);
}

/** Whether this claim was signed with the key of this store. */
export function isProven(store: string, claim: Claim, proof: Buffer): boolean {
  if (!store.startsWith(KEYED)) return true;
  const raw = proof.subarray(0, KEY_BYTES);
  if (proof.length !== PROOF_BYTES || fingerprintOf(raw) !== store) return false;
  const x = raw.toString('base64url');
  const key = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' });
  return verify(undefined, bytesOf(claim), key, proof.subarray(KEY_BYTES));
}

/** The key is the last thing in its DER encoding (RFC 8410). */
const rawOf = (publicKey: Buffer): Buffer => publicKey.subarray(-KEY_BYTES);

const fingerprintOf = (raw: Buffer): StoreId =>
  storeId(KEYED + createHash('sha256').update(raw).digest('hex').slice(0, FINGERPRINT_DIGITS));
