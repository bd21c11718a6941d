/**
 * The rules for retries: what a client may send again, and how soon.
 *
 * A read may always be sent again, and so may a write that the server recognises by its number (`numbering.ts`). Any
 * other write may be sent again only if it is certain that the first attempt did nothing:
 *
 *                          │ nothing sent   │ sent, then silence │ refused, "soon" │ refused, other │ UNCERTAIN
 *     ─────────────────────┼────────────────┼────────────────────┼─────────────────┼────────────────┼───────────
 *     read, numbered write │ again          │ again              │ again           │ give up        │ again
 *     write                │ again          │ UNCERTAIN          │ again           │ give up        │ UNCERTAIN
 *
 * "Soon" stands for the errors in `src/common/fault.ts` that guarantee that nothing was done, and whose advice is "try
 * again soon". The table has no exception for writes that look idempotent: resending one could overwrite what another
 * client has written in between.
 *
 * Time and addresses are the business of `session.ts`.
 */
import { doublingPauseMs } from '../common/util/doubling-pause.ts';
import { causeOf, type FaultCode, faults, type UncertainReason } from '../common/fault.ts';
import { below, type Prng } from '../common/util/prng.ts';

/** Reads can safely be done twice, writes cannot. */
export type Purpose = 'read' | 'write';

/** How a command may be sent. A numbered write takes effect once, however often it is sent. */
export type RetryMode = Purpose | 'numbered';

/** How an attempt failed. */
export type Trouble =
  /** No byte of the command was sent. */
  | { readonly kind: 'not-sent' }
  /** The command, or a part of it, was sent; then the connection broke or, if `isSlow`, the time ran out. */
  | { readonly kind: 'silence'; readonly isSlow?: boolean }
  | { readonly kind: 'refused'; readonly text: string };

export type Verdict = 'again' | 'give-up' | 'uncertain';

export function judge(trouble: Trouble, retryMode: RetryMode): Verdict {
  if (trouble.kind === 'not-sent') return 'again';
  if (trouble.kind === 'silence') return retryMode === 'write' ? 'uncertain' : 'again';

  const cause = causeOf(trouble.text);
  // The server knows that the write was done, but has lost its reply, so a retry would not help.
  if (cause === 'answer-lost') return 'uncertain';
  if (cause !== undefined) return retryMode === 'write' ? 'uncertain' : 'again';
  const code = codeOf(trouble.text);
  return isFaultCode(code) && faults[code].definite && faults[code].advice === 'try again soon'
    ? 'again'
    : 'give-up';
}

/** Why a write that failed like this may still have taken effect. Undefined if it certainly did not. */
export function doubtIn(trouble: Trouble): UncertainReason | undefined {
  if (trouble.kind === 'not-sent') return undefined;
  if (trouble.kind === 'refused') return causeOf(trouble.text);
  return trouble.isSlow === true ? 'slave-silent' : 'connection-lost';
}

/** The first word of an error reply. */
export const codeOf = (text: string): string => /^\S*/.exec(text)?.[0] ?? '';

/** An error reply without its first word. */
export const detailOf = (text: string): string => text.slice(codeOf(text).length).trim();

const isFaultCode = (arg: string): arg is FaultCode => Object.hasOwn(faults, arg);

/**
 * The bounds of the back-off: short enough to notice the end of a one-second failover, long enough not to overload a
 * server in trouble.
 */
const BACK_OFF = { firstMs: 20, maxMs: 200 };

/**
 * How long to wait before the next try after `waits` earlier waits: twice as long each time, plus up to half of it at
 * random.
 */
export function backOffMs(waits: number, random: Prng): number {
  const base = doublingPauseMs(BACK_OFF, waits);
  // Without the random part, clients that failed together would retry together every time.
  return base + below(random, base / 2 + 1);
}

/** The address in `MOVED slot host:port`, or in such an `ASK`; undefined for any other error. */
export const movedTo = (text: string): string | undefined => /^(?:MOVED|ASK) \d+ (\S+)/.exec(text)?.[1];
