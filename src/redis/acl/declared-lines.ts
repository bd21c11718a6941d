/**
 * The user definitions from a server's ACL file or `redis.conf`, as it reports them to the leader (protocol, S4).
 *
 * `lines` omits redundant rules, such as `+get` after `+@all`, and `fullLines` has the complete text. The metadata log
 * stores a fingerprint of `lines`, which must stay the same for an unchanged file: otherwise the file would count as
 * edited, and the changes made at run time would be discarded.
 */
import type { DeclaredLines } from '../../common/message/servers.ts';

export const declaredLinesOf = (lines: readonly string[], fullLines: readonly string[]): DeclaredLines => ({
  kind: 'replace',
  lines,
  ...(fullLines.some((line, at) => line !== lines[at]) && { fullLines }),
});

/** The lines that take effect. */
export const fullLinesOf = ({ lines, fullLines }: DeclaredLines): readonly string[] => fullLines ?? lines;
