/** What a status says about the loss of a machine or a zone. */
import type { Status } from '../../common/message/admin.ts';

/** Whether it is safe to lose a machine. Undefined: the server is of an earlier version, and does not say. */
export function safetyText({ safety }: Status): string | undefined {
  if (safety === undefined) return undefined;
  return safety.isSafe ? 'safe to lose any one machine' : `not safe to lose a machine: ${safety.why}`;
}

/** The same for a zone. Undefined also if none is named. */
export function zoneSafetyText({ zoneSafety }: Status): string | undefined {
  if (zoneSafety === undefined) return undefined;
  return zoneSafety.isSafe ? 'safe to lose any one zone' : `not safe to lose a zone: ${zoneSafety.why}`;
}

/** The zones that the programs of a cluster, or of some machines, name. */
export function zonesIn({ slaves, machines = [] }: Pick<Status, 'slaves' | 'machines'>): readonly string[] {
  const programs = [...slaves, ...machines.flatMap(({ servers }) => servers)];
  return [...new Set(programs.flatMap(({ zone }) => zone ?? []))];
}
