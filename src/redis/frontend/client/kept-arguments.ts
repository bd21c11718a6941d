/** Refuses the commands whose arguments stay with a connection, while the memory is full (protocol, V1). */
import { memoryOfArguments, refusalToKeep } from '../../../common/memory/drawing.ts';
import type { Failure } from '../../../common/reply.ts';
import { type CommandSpec, nameOf } from '../../commands/registry.ts';

/** Watched keys and tracked prefixes also add up within one connection, and are checked where they are counted. */
const KEEPING = /^(?:client\|set(?:name|info)|hello|[ps]?subscribe)$/;

/** A blocking command may find an element at once. So below this size, only the owner refuses it, when it would block. */
const BLOCKING_BYTES_MIN = 32_768;

export function refusalOfKept(spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
  const isOnKeys = spec.kind === 'read' || spec.kind === 'write';
  if (isOnKeys ? spec.blocks === undefined : !KEEPING.test(nameOf(spec, args))) return undefined;
  const { bytes } = memoryOfArguments(args);
  return isOnKeys && bytes < BLOCKING_BYTES_MIN ? undefined : refusalToKeep(bytes);
}
