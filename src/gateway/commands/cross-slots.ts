/**
 * Detects clients that get CROSSSLOT errors. Many swallow the error, so the operator must be told.
 *
 * Each minute, a few such clients are reported to the leading coordination server, each at most once. A lost report
 * does no harm, since the client can be reported again in the next minute.
 */
import { type CrossSlot, withoutPorts } from '../../common/message/cross-slot.ts';
import { quoted } from '../../common/text/quoted.ts';
import { after, type Instant, NEVER } from '../../common/time.ts';
import { crossSlot, nonLocalKey, textOf } from '../../redis/resp/errors.ts';
import { commandIn } from '../../redis/resp/piazza/wrapped.ts';
import type { Caller } from '../../redis/frontend/info/command-stats.ts';

const PERIOD_MS = 60_000;
const TOLD_MAX = 10;

/** Names of users and connections are truncated to this length. */
const NAME_BYTES_MAX = 64;

export class CrossSlots {
  /** The reports sent in the current period, with port numbers removed, by connection id. */
  readonly #told = new Map<number, string>();
  #periodEnd: Instant = NEVER;

  /** Call this when a client's command has failed with `error`. Returns the report to send to the leader, if any. */
  newsOf(client: Caller, args: readonly Buffer[], error: string, now: Instant): CrossSlot | undefined {
    if (!error.startsWith(crossSlot.text) && !error.startsWith(nonLocalKey.text)) return undefined;
    if (now >= this.#periodEnd) {
      this.#told.clear();
      this.#periodEnd = after(now, PERIOD_MS);
    }
    if (this.#told.size >= TOLD_MAX || this.#told.has(client.id)) return undefined;
    const { user, remoteAddress, name } = client;
    const news = {
      command: printable(textOf(commandIn(args)[0]).toUpperCase()),
      client: `${printable(user?.name ?? 'nobody')} at ${remoteAddress}${name === '' ? '' : ` (${printable(name)})`}`,
    };
    const same = withoutPorts(`${news.command} ${news.client}`);
    if ([...this.#told.values()].includes(same)) return undefined;
    this.#told.set(client.id, same);
    return news;
  }
}

const printable = (text: string): string =>
  quoted(Buffer.from(text.slice(0, NAME_BYTES_MAX), 'latin1')).slice(1, -1);
