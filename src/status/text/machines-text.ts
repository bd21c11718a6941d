/** What a status says about the loss of a machine or a zone. */
import type { Safety, Status } from '../../common/message/admin.ts';
import { wordingOf } from './wording.ts';

/** Says whether it is safe to lose a machine. */
export const safetyText = (status: Status): string => lossText(status, status.safety, 'machine');

/** Says whether it is safe to lose a zone. Undefined without zones. */
export const zoneSafetyText = (status: Status): string | undefined =>
  status.zoneSafety && lossText(status, status.zoneSafety, 'zone');

function lossText(status: Status, safety: Safety, what: string): string {
  const { isSafe, parts, why = '' } = safety;
  return isSafe
    ? `safe to lose any one ${what}`
    : `not safe to lose a ${what}: ${wordingOf(status)(parts ?? why)}`;
}

/** The distinct zones of the given slaves and coordination servers. */
export function zonesIn({ slaves, machines }: Pick<Status, 'slaves' | 'machines'>): readonly string[] {
  const programs = [...slaves, ...machines.flatMap(({ servers }) => servers)];
  return [...new Set(programs.flatMap(({ zone }) => zone ?? []))];
}
