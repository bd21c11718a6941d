/**
 * The statements ("claims") that a server signs to prove that it owns its store, that is, its data directory (protocol
 * I8). A slave signs one when it registers and when it connects to another slave. A coordination server signs one when
 * it connects to another coordination server.
 *
 * A claim includes the whole context in which its signature is valid. So a recipient cannot replay the signature to a
 * different slave, for a different run of the server, or with a different address.
 */
import type { Hello } from '../wire/hello.ts';
import type { Member } from '../view.ts';
import type { Registration } from './control.ts';
import type { ServerHello } from './servers.ts';

/** A claim begins with its purpose, so that it cannot be taken for a claim of another kind. */
export type Claim = readonly (string | number | boolean)[];

export const registrationClaim = (registration: Registration): Claim => {
  const { clusterId = '', slave, store, boot, host, port, peerPort, readPort } = registration;
  const { nodePort = 0, announcedPort = 0, isBesideCoordination = false } = registration;
  const ports = [port, peerPort, readPort, nodePort, announcedPort, isBesideCoordination];
  return ['register', clusterId, slave, store, boot.count, boot.nonce, host, ...ports];
};

export const helloClaim = (hello: Omit<Hello, 'proof'>, to: Member): Claim => {
  const { clusterId, slave, store, nonce, isUrgent } = hello;
  return ['hello', clusterId, slave, store, nonce, isUrgent, to.slave, to.store];
};

/** The claim for a slave's replica of the metadata log (its voter). It is valid until the slave restarts. */
export const voterClaim = (voter: string, { slave, store, boot }: Registration): Claim => [
  'voter',
  voter,
  slave,
  store,
  boot.nonce,
];

/** The claim for a coordination server's data directory. It is valid until the server restarts. */
export const serverHelloClaim = ({ start, port, peerPort, httpPort, voter }: ServerHello): Claim => [
  'server-hello',
  voter.store,
  start,
  port,
  peerPort,
  httpPort,
];

/** Whether the proof was made for this claim, with the key of this store (`io/store-key.ts`). */
export type IsProven = (store: string, claim: Claim, proof: Buffer) => boolean;

/** Whether the slave that registers has the key of the store that it names. */
export function isRegistrationProven(registration: Registration, isProven: IsProven): boolean {
  const proof = Buffer.from(registration.proof ?? '', 'base64');
  return isProven(registration.store, registrationClaim(registration), proof);
}

export const isVoterProven = (registration: Registration, isProven: IsProven): boolean => {
  const { voter } = registration;
  if (voter === undefined) return true;
  return isProven(voter.store, voterClaim(voter.store, registration), Buffer.from(voter.proof, 'base64'));
};

export const isServerHelloProven = (serverHello: ServerHello, isProven: IsProven): boolean => {
  const { store, proof } = serverHello.voter;
  return isProven(store, serverHelloClaim(serverHello), Buffer.from(proof, 'base64'));
};

/** Whether the slave that greets `to` has the key of the store that it names. */
export const isHelloProven = (hello: Hello, to: Member, isProven: IsProven): boolean =>
  isProven(hello.store, helloClaim(hello, to), hello.proof);
