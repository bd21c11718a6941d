/** A command as MONITOR shows it: `1767225600.123000 [0 127.0.0.1:50000] "set" "colour" "ochre"`. */
import { quoted } from '../../../common/text/quoted.ts';
import { type CommandSpec, specIn } from '../../commands/registry.ts';
import { redacted } from './redaction.ts';

export interface Seen {
  readonly spec: CommandSpec;
  /** The command's name and arguments. */
  readonly args: readonly Buffer[];
  /** The database that is selected after the command. */
  readonly database: number;
}

/** Shown instead of the client's address for a command called by a script. */
export const FROM_SCRIPT = 'lua';

/**
 * The size limit for one batch of MONITOR output. No connection buffers more, and more could exceed the maximum string
 * length.
 */
export const SHOWN_BYTES_MAX = 64 << 20;

/** The command's line without its timestamp. As in Redis, administrative commands and QUIT get no line. */
export function monitorLines({ spec, args, database }: Seen, address: string): readonly string[] {
  if (specIn(spec, args).flags.includes('admin') || spec.name === 'quit') return [];
  return [`[${database} ${address}] ${redacted(args).map(quoted).join(' ')}`];
}
