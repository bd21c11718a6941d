/**
 * The user definitions from a server's ACL file or `redis.conf`, as it reports them to the leader (protocol, S4).
 *
 * When a server's `lines` change, a leader of 0.4 or earlier assumes that its file was edited, and discards the changes
 * made at run time. So an upgrade must not change the `lines` of an unchanged file. Earlier versions drop redundant rules, such as
 * `+get` after `+@all`, so `lines` omits them too, and `fullLines` has the complete text.
 */
import type { DeclaredLines } from '../../common/message/servers.ts';

export const declaredLinesOf = (lines: readonly string[], fullLines: readonly string[]): DeclaredLines => ({
  kind: 'replace',
  lines,
  ...(fullLines.some((line, at) => line !== lines[at]) && { fullLines }),
});

/** The lines that take effect. */
export const fullLinesOf = ({ lines, fullLines }: DeclaredLines): readonly string[] => fullLines ?? lines;
