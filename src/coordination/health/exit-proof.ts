/**
 * Decides which refused connections prove that a slave with a host name has exited. DNS may return a stale or wrong
 * address for the slave, and a refusal at such an address proves nothing (I18).
 */

interface SlaveAddresses {
  /** All addresses of the slave's name. */
  readonly known: readonly string[];
  /** Those of `known` from which the slave has registered. */
  readonly own: readonly string[];
  readonly isDnsFailing: boolean;
}

export interface ExitProof {
  readonly mustRefuse: readonly string[];
  /** The slave may listen on another address than it connects from, so its port must not be open on the others. */
  readonly mustNotAccept: readonly string[];
}

/** Undefined if nothing can prove the exit, so that the failure timeout decides. */
export function exitProofOf({ known, own, isDnsFailing }: SlaveAddresses): ExitProof | undefined {
  const mustRefuse = own.length > 0 || isDnsFailing ? own : known;
  if (mustRefuse.length === 0) return undefined;
  return { mustRefuse, mustNotAccept: known.filter((address) => !mustRefuse.includes(address)) };
}
