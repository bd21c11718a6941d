/** Refuses the commands whose arguments stay with a connection, while the memory is full (protocol, V1). */
import { memoryOfArguments, refusalToKeep } from '../../../common/memory/drawing.ts';
import type { Failure } from '../../../common/reply.ts';
import type { CommandSpec } from '../../commands/registry.ts';

/** Watched keys and tracked prefixes also add up within one connection, and are checked where they are counted. */
const KEEPING = /^(?:client(?:\|set.*)?|hello|[ps]?subscribe)$/;

export function refusalOfKept(spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
  const isKept =
    spec.kind === 'read' || spec.kind === 'write' ? spec.blocks !== undefined : KEEPING.test(spec.name);
  return isKept ? refusalToKeep(memoryOfArguments(args).bytes) : undefined;
}
