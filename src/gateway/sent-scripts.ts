/**
 * Sends each script's text once per link, just before the first command that refers to it (protocol, L10).
 *
 *     PIAZZA SCRIPT name text       the slave keeps it for this link
 *     EVALSHA name 1 key …          this and later commands refer to it by SHA-1
 *     PIAZZA SCRIPT                 the slave drops this link's scripts, when they take too much room
 *
 * Invariant: on each link, a script's text precedes every command that refers to it, with no bare `PIAZZA SCRIPT` in
 * between. Links preserve order, and this state ends with the link. So it does not matter which slave is at the other
 * end, or what its own script cache holds.
 */
import type { NamedText } from '../redis/frontend/scripting/script-cache.ts';
import { encodeCommand } from '../redis/resp/writer.ts';
import type { Link } from './state.ts';

/** A slave keeps script texts of about this many times `largeBytes` (the size of a large command) per link: 4 MiB. */
const LARGE_COMMANDS = 16;

const FORGET = encodeCommand(['PIAZZA', 'SCRIPT']);

/** The `PIAZZA SCRIPT` commands that must be sent on this link before a command that refers to these scripts. */
export function textsFor(
  link: Pick<Link, 'scripts' | 'scriptBytes'>,
  named: readonly NamedText[],
  largeBytes: number,
): readonly Buffer[] {
  const commands: Buffer[] = [];
  if (named.every(({ sha }) => link.scripts.has(sha))) return commands;
  if (link.scriptBytes > LARGE_COMMANDS * largeBytes) {
    link.scripts.clear();
    link.scriptBytes = 0;
    commands.push(FORGET);
  }
  for (const { sha, text } of named) {
    if (link.scripts.has(sha)) continue;
    link.scripts.add(sha);
    link.scriptBytes += text.length;
    commands.push(encodeCommand(['PIAZZA', 'SCRIPT', sha, Buffer.from(text, 'latin1')]));
  }
  return commands;
}
