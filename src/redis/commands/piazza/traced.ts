/** Which commands can be traced: those on keys (`common/message/trace.ts`). */
import { Failure } from '../../../common/reply.ts';
import { checkCommand } from '../check.ts';
import { wrongArity } from '../../resp/errors.ts';
import type { CommandSpec } from '../registry.ts';

const notTraced = new Failure('ERR only commands on keys can be traced');

/** The command after `PIAZZA TRACE`, or why it is refused. */
export function tracedSpecOf(args: readonly Buffer[]): CommandSpec | Failure {
  if (args.length === 0) return wrongArity('piazza|trace');
  const checked = checkCommand(args);
  if (checked instanceof Failure) return checked;
  const { spec } = checked;
  return spec.kind === 'read' || spec.kind === 'write' ? spec : notTraced;
}
