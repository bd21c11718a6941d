/**
 * The user definitions from a server's ACL file or `redis.conf`, as it reports them to the leader (protocol, S4).
 *
 * A leader of any version treats different `lines` as an edited file, and then discards the changes made at run time.
 * So an unchanged file must give the same `lines` in every version.
 */
import type { DeclaredLines } from '../../common/message/servers.ts';

export const declaredLinesOf = (lines: readonly string[], fullLines: readonly string[]): DeclaredLines => ({
  kind: 'replace',
  lines,
  ...(fullLines.some((line, at) => line !== lines[at]) && { fullLines }),
});

/** The lines that take effect. */
export const fullLinesOf = ({ lines, fullLines }: DeclaredLines): readonly string[] => fullLines ?? lines;
