/** Notifies gateways of changed keys (`gateway/change-feed.ts`). */
import { isReport, type KeyChange } from '../../../common/key-change.ts';
import { isMarkOf } from '../../../common/mark.ts';
import { type Reply, Simple } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { encodeReply } from '../../../redis/resp/writer.ts';
import { argsOfChanges } from '../../../redis/frontend/pubsub/change-reports.ts';

interface Link {
  push(bytes: Buffer): void;
}

export class ChangeListeners {
  /** The links that want all changes, each with the name by which its gateway marks commands for CLIENT TRACKING. */
  readonly #ofAll = new Map<Link, string>();

  get wantAll(): boolean {
    return this.#ofAll.size > 0;
  }

  /** `PIAZZA CHANGES ON name | OFF` */
  listen(link: Link, [arg = EMPTY, name = EMPTY]: readonly Buffer[]): Reply {
    const isWanted = isKeyword(arg, 'on');
    if (isWanted) this.#ofAll.set(link, name.toString('latin1'));
    else this.#ofAll.delete(link);
    return new Simple(isWanted ? 'ON' : 'OFF');
  }

  closed(link: Link): void {
    this.#ofAll.delete(link);
  }

  tell(changes: readonly KeyChange[]): void {
    if (this.#ofAll.size === 0) return;
    // If no change is marked, all gateways get the same bytes.
    const isMarked = changes.some(({ by }) => by !== undefined);
    const shared = isMarked ? undefined : reportOf(changes, undefined);
    for (const [link, name] of this.#ofAll) {
      const report = isMarked ? reportOf(changes, name) : shared;
      if (report !== undefined) link.push(report);
    }
  }
}

/** Encodes the changes that concern the gateway of this name, if any. */
function reportOf(changes: readonly KeyChange[], name: string | undefined): Buffer | undefined {
  const theirs = changes.filter((change) => !isReport(change) || isMarkOf(change.by, name));
  return theirs.length === 0 ? undefined : encodeReply(argsOfChanges(theirs, name), 2);
}
