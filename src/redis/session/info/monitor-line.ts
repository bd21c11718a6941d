/** A command as MONITOR shows it: `1767225600.123000 [0 127.0.0.1:50000] "set" "colour" "ochre"`. */
import { quoted } from '../../../common/text/quoted.ts';
import { type CommandSpec, subcommandOf } from '../../commands/registry.ts';
import { redacted } from './redaction.ts';

export interface Seen {
  readonly spec: CommandSpec;
  /** Beginning with the command's name. */
  readonly args: readonly Buffer[];
  readonly client: { readonly remoteAddress: string; readonly database: number };
  /** Milliseconds since 1970. */
  readonly nowMs: number;
}

/** Undefined for commands that are not shown. As in Redis, these are administrative commands and QUIT. */
export function monitorLine({ spec, args, client, nowMs }: Seen): string | undefined {
  const [, word] = args;
  const { flags } = (word && subcommandOf(spec, word)) ?? spec;
  if (flags.includes('admin') || spec.name === 'quit') return undefined;
  const shown = redacted(args).map(quoted);
  return `${(nowMs / 1_000).toFixed(6)} [${client.database} ${client.remoteAddress}] ${shown.join(' ')}`;
}
