/**
 * The jobs whose clients have given them up (protocol, Y2). Such a client may have written the same keys again, so the
 * job must not take effect after that.
 */
import { fault } from '../../../common/fault.ts';
import type { JobResult } from '../../../redis/rounds/batches.ts';
import { CONDUCTING } from '../../../redis/rounds/records.ts';

export const RECALLED: JobResult = {
  kind: 'obstructed',
  partition: CONDUCTING,
  error: fault('TRYAGAIN', 'the job was given up before it was decided').text,
};

export interface BatchName {
  readonly gateway: string;
  readonly start: number;
  readonly number: number;
}

/** Above 0 if `one` is the later of two batches of a gateway, and 0 if they are the same. */
export const leadOf = (one: Omit<BatchName, 'gateway'>, other: Omit<BatchName, 'gateway'>): number =>
  one.start - other.start || one.number - other.number;

/** A recall takes another link than its batch, and so may come first. Each gateway's last one is therefore kept. */
export class Recalls {
  readonly #latest = new Map<string, BatchName & { readonly places: Set<number> }>();

  note(batch: BatchName, place: number): void {
    const known = this.#latest.get(batch.gateway);
    const lead = known === undefined ? 1 : leadOf(batch, known);
    if (lead > 0) this.#latest.set(batch.gateway, { places: new Set([place]), ...batch });
    else if (lead === 0) known?.places.add(place);
  }

  has(batch: BatchName, place: number): boolean {
    const known = this.#latest.get(batch.gateway);
    return known !== undefined && leadOf(batch, known) === 0 && known.places.has(place);
  }
}
