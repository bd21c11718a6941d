/**
 * The retry state machine of one client operation (a "session"), which may take several attempts at several addresses.
 *
 *                begin            not sent, may be repeated
 *      (idle) ──────────► trying ──────────────────────────► waiting
 *                          │ ▲ └── MOVED: at once, elsewhere    │
 *                          │ └──────────────── back-off over ◄──┘
 *                          ▼
 *                        settled   a reply, a refusal, UNCERTAIN, or the deadline
 *
 * The configured server addresses ("contact points") are tried in turn. If none could be reached, the session waits
 * before the next round. There is one deadline for everything. `retry.ts` says what may be repeated. A *numbered* write
 * carries a sequence number by which servers recognize a retry, so it is safe to resend.
 *
 * The I/O layer must report `sent` before it hands over the first byte of a command. Otherwise a write that was sent
 * could be taken for one that was not, and be repeated.
 *
 * Invariants
 *   1. At most one attempt is under way. Late events from earlier attempts are ignored.
 *   2. `settle` happens exactly once, no later than the first tick at or after the deadline.
 *   3. Once any byte of an unnumbered write was sent, the write is retried only after a refusal that says that
 *      nothing was done.
 */
import type { UncertainReason } from '../common/fault.ts';
import { invariant, unreachable } from '../common/invariant.ts';
import type { Prng } from '../common/util/prng.ts';
import { Failure, type Reply } from '../common/reply.ts';
import { after, type Instant } from '../common/time.ts';
import { type Address, formatAddress, parseRedisAddress } from '../common/address.ts';
import type { Outcome } from './outcome.ts';
import { backOffMs, doubtIn, judge, type RetryMode, movedTo, type Trouble } from './retry.ts';

export interface Config {
  /** The server addresses to try ("contact points"). Must not be empty. */
  readonly contacts: readonly Address[];
  readonly retryMode: RetryMode;
  readonly deadline: Instant;
  /** Whether to end when no contact point can be reached, rather than wait for the next round. */
  readonly failFast?: boolean | undefined;
  readonly random: Prng;
}

export type Input =
  | { readonly kind: 'begin'; readonly now: Instant }
  | { readonly kind: 'sent'; readonly attempt: number; readonly now: Instant }
  | { readonly kind: 'answered'; readonly attempt: number; readonly reply: Reply; readonly now: Instant }
  | { readonly kind: 'broken'; readonly attempt: number; readonly why: string; readonly now: Instant }
  | { readonly kind: 'aborted' }
  | { readonly kind: 'tick'; readonly now: Instant };

export type Effect =
  | { readonly kind: 'attempt'; readonly attempt: number; readonly to: Address }
  /**
   * The result of this attempt no longer matters. `suspect`: the server was so slow that the connection should not be
   * used again.
   */
  | { readonly kind: 'abandon'; readonly attempt: number; readonly suspect: boolean }
  | { readonly kind: 'settle'; readonly outcome: Outcome };

type Stage =
  | { readonly kind: 'idle' }
  | {
      readonly kind: 'trying';
      readonly to: Address;
      readonly sent: boolean;
      /** When to give up this attempt. */
      readonly until: Instant;
    }
  | { readonly kind: 'waiting'; readonly to: Address; readonly until: Instant }
  | { readonly kind: 'settled' };

export interface State {
  readonly config: Config;
  stage: Stage;
  /** The number of the latest attempt, from 1. */
  attempt: number;
  /** The number of contact points tried since the last back-off. */
  turned: number;
  /** The number of the next contact point. It only grows, and is taken modulo their count. */
  turn: number;
  /** The number of back-offs so far. */
  waits: number;
  /** The number of MOVED replies so far. */
  hops: number;
  /** The number of servers that have not answered in time. */
  silences: number;
  /** The outcome if the time runs out between two attempts. */
  last: Outcome;
  /**
   * Set if an earlier attempt may have taken effect. From then on, only a successful reply makes the write's outcome
   * certain.
   */
  doubt: UncertainReason | undefined;
}

/** How long to wait for a connection, so that a host that swallows packets leaves time for other contact points. */
const CONNECT_TIMEOUT_MS = 1_000;

/**
 * How long a server may be silent, if another one can be asked: longer than most failovers. The timeout doubles for
 * each further server, to allow for slow commands.
 */
const REPLY_TIMEOUT_MS = 2_000;

/**
 * The number of MOVED redirects that are followed without back-off: one from the contact point to the key's owner, and
 * one more in case the owner has just changed.
 */
const SWIFT_HOPS_MAX = 2;

/** The limit on MOVED redirects, to break redirect loops. ioredis and redis-cli also stop at 16. */
export const HOPS_MAX = 16;

export function init(config: Config): State {
  invariant(config.contacts.length > 0, 'a session needs somebody to talk to');
  const last: Outcome = { kind: 'unreachable', why: 'no time was left to ask a server' };
  const counts = { attempt: 0, turned: 0, turn: 0, waits: 0, hops: 0, silences: 0 };
  return { config, stage: { kind: 'idle' }, ...counts, last, doubt: undefined };
}

export function step(state: State, input: Input): readonly Effect[] {
  const effects = dispatch(state, input);
  checkInvariants(state, effects);
  return effects;
}

/** When the next tick is needed, if nothing else happens first. */
export function wakeAt({ stage, config }: State): Instant | undefined {
  if (stage.kind === 'idle' || stage.kind === 'settled') return undefined;
  return stage.until < config.deadline ? stage.until : config.deadline;
}

function dispatch(state: State, input: Input): readonly Effect[] {
  switch (input.kind) {
    case 'begin':
      invariant(state.stage.kind === 'idle', 'a session begins once');
      return turnToContact(state, input.now);
    case 'sent':
      return isCurrent(state, input.attempt) ? onSent(state, input.now) : [];
    case 'answered':
      return isCurrent(state, input.attempt) ? onAnswered(state, input.reply, input.now) : [];
    case 'broken':
      return isCurrent(state, input.attempt) ? onBroken(state, input, input.now) : [];
    case 'aborted':
      return onAborted(state);
    case 'tick':
      return onTick(state, input.now);
    default:
      return unreachable(input);
  }
}

const isCurrent = ({ stage, attempt }: State, spoken: number): boolean =>
  stage.kind === 'trying' && attempt === spoken;

function onSent(state: State, now: Instant): readonly Effect[] {
  const { stage } = state;
  invariant(stage.kind === 'trying', 'only what is tried can be sent');
  state.stage = { ...stage, sent: true, until: replyDeadline(state, now) };
  return [];
}

function onAnswered(state: State, reply: Reply, now: Instant): readonly Effect[] {
  if (!(reply instanceof Failure)) return finish(state, { kind: 'answer', reply });
  const target = movedTo(reply.text);
  if (target !== undefined) return onMoved(state, target, reply.text, now);
  return onTrouble(state, { kind: 'refused', text: reply.text }, reply.text, now);
}

function onMoved(state: State, target: string, text: string, now: Instant): readonly Effect[] {
  const { stage } = state;
  invariant(stage.kind === 'trying', 'only what is tried can be moved');
  // An empty host in MOVED means the same host as in this attempt.
  const to = parseRedisAddress(target, stage.to.host);
  state.hops += 1;
  state.last = { kind: 'refused', text };
  if (to === undefined || state.hops > HOPS_MAX) return finish(state, state.last);
  return state.hops <= SWIFT_HOPS_MAX ? tryAt(state, to, now) : waitFor(state, to, now);
}

function onBroken(
  state: State,
  { why, isSlow = false }: { readonly why: string; readonly isSlow?: boolean },
  now: Instant,
): readonly Effect[] {
  const { stage } = state;
  invariant(stage.kind === 'trying', 'only what is tried can break');
  const told = `${formatAddress(stage.to)}: ${why}`;
  return onTrouble(state, stage.sent ? { kind: 'silence', isSlow } : { kind: 'not-sent' }, told, now);
}

function onTrouble(state: State, trouble: Trouble, told: string, now: Instant): readonly Effect[] {
  const { retryMode } = state.config;
  const doubt = doubtIn(trouble);
  if (retryMode === 'numbered' && doubt !== undefined) state.doubt = doubt;
  const verdict = judge(trouble, retryMode);
  if (verdict === 'uncertain')
    return finish(state, { kind: 'uncertain', reason: doubt ?? 'other', why: told });
  if (verdict === 'give-up') return finish(state, { kind: 'refused', text: told });

  state.last = outcomeOf(trouble, told);
  // If a contact point is unreachable or silent, try the next at once. A refusal concerns the partition, so every
  // server would refuse too, and only a back-off helps.
  const another = state.turned < state.config.contacts.length;
  if (trouble.kind !== 'refused' && another) return turnToContact(state, now);
  if (trouble.kind === 'not-sent' && state.config.failFast === true) return finish(state, state.last);
  return waitFor(state, undefined, now);
}

function outcomeOf(trouble: Trouble, told: string): Outcome {
  switch (trouble.kind) {
    case 'refused':
      return { kind: 'refused', text: told };
    case 'silence':
      return { kind: 'timed-out', why: told };
    case 'not-sent':
      return { kind: 'unreachable', why: told };
    default:
      return unreachable(trouble);
  }
}

function onAborted(state: State): readonly Effect[] {
  const { stage } = state;
  if (stage.kind === 'settled') return [];
  const isSent = stage.kind === 'trying' && stage.sent && state.config.retryMode !== 'read';
  const open = isSent || state.doubt !== undefined;
  return [...abandon(state, false), ...finish(state, { kind: 'aborted', definite: !open })];
}

function onTick(state: State, now: Instant): readonly Effect[] {
  const { stage, config } = state;
  if (stage.kind === 'idle' || stage.kind === 'settled') return [];
  if (now >= config.deadline) return onDeadline(state);
  if (now < stage.until) return [];
  if (stage.kind === 'waiting') return tryAt(state, stage.to, now);

  const told = stage.sent ? 'no answer yet' : 'no connection yet';
  if (stage.sent) state.silences += 1;
  return [...abandon(state, true), ...onBroken(state, { why: told, isSlow: true }, now)];
}

function onDeadline(state: State): readonly Effect[] {
  const { stage, config } = state;
  if (stage.kind !== 'trying') return finish(state, state.last);
  const at = formatAddress(stage.to);
  const gone = abandon(state, true);
  if (!stage.sent) return [...gone, ...finish(state, unreached(state, at))];
  const why = `${at}: no answer in time`;
  if (config.retryMode === 'read') return [...gone, ...finish(state, { kind: 'timed-out', why })];
  return [...gone, ...finish(state, { kind: 'uncertain', reason: 'slave-silent', why })];
}

/**
 * The outcome if the deadline passes while connecting. An earlier attempt's failure is preferred as more informative.
 */
const unreached = ({ last, attempt }: State, at: string): Outcome =>
  attempt > 1 ? last : { kind: 'unreachable', why: `${at}: no connection in time` };

function turnToContact(state: State, now: Instant): readonly Effect[] {
  return tryAt(state, nextContact(state), now);
}

function nextContact(state: State): Address {
  const { contacts } = state.config;
  const contact = contacts[state.turn % contacts.length];
  invariant(contact, 'a session has contact points');
  state.turn += 1;
  state.turned += 1;
  return contact;
}

function tryAt(state: State, to: Address, now: Instant): readonly Effect[] {
  const { deadline } = state.config;
  if (now >= deadline) return finish(state, state.last);
  state.attempt += 1;
  const timeoutMs = Math.min(CONNECT_TIMEOUT_MS, (deadline - now) / 2);
  state.stage = { kind: 'trying', to, sent: false, until: after(now, timeoutMs) };
  return [{ kind: 'attempt', attempt: state.attempt, to }];
}

/**
 * Waits for the back-off, and then tries `to`, or else the next contact point. Ends now if the deadline comes first.
 */
function waitFor(state: State, to: Address | undefined, now: Instant): readonly Effect[] {
  const { random, deadline } = state.config;
  const until = after(now, backOffMs(state.waits, random));
  if (until >= deadline) return finish(state, state.last);
  state.waits += 1;
  state.turned = 0;
  state.stage = { kind: 'waiting', to: to ?? nextContact(state), until };
  return [];
}

/**
 * The deadline for a reply. A read or numbered write can be retried at another server, so a silent server gets at most
 * half of the remaining time. An unnumbered write cannot be retried, and so waits until the session's deadline.
 */
function replyDeadline({ config, hops, silences }: State, now: Instant): Instant {
  const elsewhere = config.contacts.length > 1 || hops > 0;
  if (config.retryMode === 'write' || !elsewhere) return config.deadline;
  return after(now, Math.min((config.deadline - now) / 2, REPLY_TIMEOUT_MS * 2 ** silences));
}

function abandon({ stage, attempt }: State, suspect: boolean): readonly Effect[] {
  return stage.kind === 'trying' ? [{ kind: 'abandon', attempt, suspect }] : [];
}

function finish(state: State, outcome: Outcome): readonly Effect[] {
  state.stage = { kind: 'settled' };
  return [{ kind: 'settle', outcome: state.doubt === undefined ? outcome : inDoubt(outcome, state.doubt) }];
}

/** Turns a failed write's outcome into `uncertain`, because an earlier attempt may have taken effect. */
function inDoubt(outcome: Outcome, reason: UncertainReason): Outcome {
  if (outcome.kind === 'refused') return { kind: 'uncertain', reason, why: outcome.text };
  if (outcome.kind === 'unreachable' || outcome.kind === 'timed-out')
    return { kind: 'uncertain', reason, why: outcome.why };
  return outcome;
}

function checkInvariants({ stage, hops, config }: State, effects: readonly Effect[]): void {
  invariant(hops <= HOPS_MAX + 1, 'a session is not sent round for ever');
  const settles = effects.filter(({ kind }) => kind === 'settle').length;
  invariant(settles <= 1, 'a session ends once');
  invariant(settles === 0 || stage.kind === 'settled', 'what is settled is over');
  if (stage.kind === 'waiting') invariant(stage.until < config.deadline, 'nobody waits past the deadline');
}
