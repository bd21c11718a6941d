/**
 * Determines which slaves currently show symptoms of a bad disk or network, and which look healthy (protocol U2).
 *
 * A slave is only ever compared with the others: if all are equally slow, no slave shows a symptom. The threshold for
 * recovery is stricter than that for a symptom, so that a borderline slave does not flap. `verdicts.ts` tracks how long
 * symptoms last.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { HealthReport } from '../../common/message/control.ts';
import type { Ends } from './lossy-links.ts';
import type { Measured } from './signs.ts';

/** A live slave. */
export interface Observed {
  readonly slave: SlaveId;
  /** The slave's last health report, if it is recent. */
  readonly report: HealthReport | undefined;
  /** Whether the slave has sent a health report yet. */
  readonly isReporting: boolean;
  /** How late the slave's next health report is. Zero if heartbeats are missing, too. */
  readonly overdueMs: number;
  /**
   * The cost of removing this slave: 2 for the owner, 1 for a follower, otherwise 0. Defined only in symmetric mode
   * (three or more `piazza-server`s), because only there is a slave blamed for a single broken link.
   */
  readonly weight: number | undefined;
  /** For how long `isAtSlowLink` has been true. The value decays while it is false. */
  readonly slowLinkMs: number;
  /** How long the link to each peer has been slow, regardless of other links. A value decays while its link is fast. */
  readonly linksMs: ReadonlyMap<SlaveId, number>;
  readonly lagMs: number;
  readonly isBeating: boolean;
  /** The number of recent gaps in the slave's heartbeats, at most two. */
  readonly gaps: number;
  readonly isHung: boolean;
  readonly verdict: Measured | undefined;
}

/** A link with a longer delay is slow. This is half of TCP's retransmission timeout. */
export const LINK_DELAY_MS = 100;

/** A link whose delay is this many times the limit counts as cut: three seconds of probes are unanswered. */
const CUT_LOAD = 15;

/**
 * How long a single link must be slow before one end is blamed: long enough to rule out a hiccup, and to notice whether
 * other links are slow, too.
 */
export const SLOW_LINK_MS = 2_000;

/** A link is lossy once it has been slow for this long in total, which is more than one lost packet causes. */
const LOSSY_LINK_MS = 300;

/** The delay after which a health report is overdue. By then, TCP has transmitted a lost packet three times. */
const OVERDUE_MS = 700;

/** A disk is slow if it takes `DISK_FACTOR` times as long as the slowest of the others, plus `DISK_MS`. */
const DISK_FACTOR = 3;
const DISK_MS = 60;

/** A disk with slower commits than this is nearly hung. A hung disk is not blamed if half the others are this slow. */
const NEARLY_HUNG_MS = 200;

/** How many times event-loop lag can add to one round trip or commit. */
const LAGS = 2;

/** A sick slave is well when it stays below this share of the limits. */
const WELL_SHARE = 0.5;

interface Link {
  readonly ends: readonly [Observed, Observed];
  /** The link's delay divided by the limit, so above 1 means slow. The worse of the two ends' measurements is used. */
  readonly load: number;
}

export class Symptoms {
  readonly #slaves: readonly Observed[];
  readonly #links: readonly Link[];
  /** The slaves that serve as the baseline for comparisons. */
  readonly #sound: readonly Observed[];

  constructor(slaves: readonly Observed[]) {
    this.#slaves = slaves;
    this.#links = linksAmong(slaves);
    this.#sound = slaves.filter(({ verdict }) => verdict === undefined || verdict === 'udp');
  }

  shows(one: Observed, symptom: Measured): boolean {
    if (symptom === 'network')
      return (
        this.#isCutOff(one) || this.#isLossy(one) || this.#isCutFromLeader(one) || this.#isBehindCut(one)
      );
    if (symptom === 'disk-slow') return (this.#diskLoad(one) ?? 0) > 1;
    const others = this.#slaves.filter((other) => other !== one);
    const [has, isAlike] = symptom === 'udp' ? [isUnanswered(one), isUnanswered] : [one.isHung, isNearlyHung];
    return has && 2 * others.filter(isAlike).length < others.length;
  }

  /** Whether measurements show that the slave is well. A lack of measurements is not enough. */
  isWell(one: Observed): boolean {
    if (!one.isBeating || one.isHung || isUnanswered(one)) return false;
    if (one.isReporting && one.report?.diskMs === undefined) return false;
    return (this.#diskLoad(one, 0) ?? 0) <= WELL_SHARE && this.#hasGoodLinks(one);
  }

  /**
   * Whether most of the slave's links, and at least two, are slow while most other links are not. A single slow link
   * does not show which end is at fault.
   */
  #isCutOff(one: Observed): boolean {
    const isOfSound = ({ ends }: Link): boolean =>
      ends.every((end) => end === one || end.verdict !== 'network');
    if (this.#links.filter(isSlow).length < 2) return false;
    const links = this.#links.filter(isOfSound);
    const own = links.filter(({ ends }) => ends.includes(one));
    const slow = own.filter(isSlow).length;
    const slowOthers = links.filter(isSlow).length - slow;
    return slow >= 2 && 2 * slow > own.length && 2 * slowOthers < Math.max(1, links.length - own.length);
  }

  /**
   * Whether the slave seems to lose packets: at least two of its links have been slow, though perhaps at different
   * times, for `SLOW_LINK_MS` in total, while no links between other slaves have.
   */
  #isLossy(one: Observed): boolean {
    const lossyOf = ({ linksMs }: Observed): readonly number[] =>
      [...linksMs].flatMap(([slave, ms]) => (slave !== one.slave && ms >= LOSSY_LINK_MS ? ms : []));
    const own = lossyOf(one);
    const isOtherLosing = this.#slaves.some(
      (other) => other !== one && other.gaps > 1 && this.#isOddInGaps(other),
    );
    if (own.length < 2 || isOtherLosing) return false;
    const isAlone = this.#slaves.every((other) => other === one || lossyOf(other).length === 0);
    return isAlone && own.reduce((sum, ms) => sum + ms) >= SLOW_LINK_MS && this.slowPeersOf(one).length > 0;
  }

  /**
   * The slow links between slaves that are not already blamed for a bad network. Empty unless fewer than half of those
   * slaves' links are slow, or all slow links share one end.
   */
  get oddLinks(): readonly Ends[] {
    const links = this.#links.filter(({ ends }) => ends.every(({ verdict }) => verdict !== 'network'));
    const slow = links.filter(isSlow);
    const isCommon = (end: Observed): boolean => slow.every(({ ends }) => ends.includes(end));
    if (2 * slow.length >= links.length && slow[0]?.ends.some(isCommon) !== true) return [];
    return slow.map(({ ends: [{ slave: one }, { slave: other }] }) =>
      one < other ? [one, other] : [other, one],
    );
  }

  slowPeersOf(one: Observed): readonly SlaveId[] {
    const own = this.#links.filter(
      (link) => isSlow(link) && link.ends.includes(one) && link.ends.every(isWatched),
    );
    return own.flatMap(({ ends }) => ends.flatMap((end) => (end === one ? [] : end.slave)));
  }

  /**
   * Whether the only stalled links are the slave's connection to the leading coordination server, and its link to a
   * peer. Either end of the peer link may be at fault, but this slave is blamed because the leader's messages do not
   * reach it.
   */
  #isCutFromLeader(one: Observed): boolean {
    const isOverdue = ({ overdueMs, lagMs }: Observed): boolean => overdueMs > OVERDUE_MS + LAGS * lagMs;
    if (!isOverdue(one) || this.#slaves.some((other) => other !== one && isOverdue(other))) return false;
    const slow = this.#links.filter(isSlow);
    return slow.length > 0 && slow.every(({ ends }) => ends.includes(one));
  }

  /** Whether the slave is blamed for a single link that is cut, or has been slow for long. */
  #isBehindCut(one: Observed): boolean {
    const load = this.#lonelyLoadAt(one);
    return load >= CUT_LOAD || (load > 0 && one.slowLinkMs >= SLOW_LINK_MS);
  }

  isAtSlowLink(one: Observed): boolean {
    return isWatched(one) && this.#lonelyLoadAt(one) > 0;
  }

  /**
   * If exactly one link is slow and this slave is to blame, returns that link's `load`; otherwise 0. Only one end is
   * blamed, or the two slaves would take turns being removed.
   */
  #lonelyLoadAt(one: Observed): number {
    const [link, second] = this.#links.filter(isSlow);
    if (link === undefined || second !== undefined || this.#links.length < 3) return 0;
    const other = link.ends.find((end) => end !== one);
    if (other === undefined || !link.ends.includes(one) || other.verdict === 'network') return 0;
    return this.#yields(one, other) ? link.load : 0;
  }

  #yields(one: Observed, other: Observed): boolean {
    if (one.weight === undefined || this.#isLossy(other)) return false;
    const odd = [one, other].every(isWatched)
      ? [one, other].find((end) => this.#isOddInGaps(end))
      : undefined;
    return odd === undefined ? isLighter(one, other) : odd === one;
  }

  /**
   * Whether only this slave's heartbeats get lost, or everyone else's. The latter happens when the slave is on the
   * leader's machine, and that machine loses packets.
   */
  #isOddInGaps(one: Observed): boolean {
    const isUnlike = ({ gaps }: Observed): boolean =>
      one.gaps === 0 ? gaps > 0 : one.gaps > 1 && gaps === 0;
    return this.#slaves.every((other) => other === one || isUnlike(other));
  }

  #hasGoodLinks(one: Observed): boolean {
    if (one.verdict !== 'network' || this.#slaves.length === 1) return true;
    const all = this.#links.filter(({ ends }) => ends.includes(one));
    const toSound = all.filter(({ ends }) => ends.some(({ verdict }) => verdict !== 'network'));
    const own = toSound.length > 0 ? toSound : all;
    const others = this.#links.filter(({ ends }) => !ends.includes(one));
    const usual = others.length === 0 ? 0 : Math.min(...others.map(({ load }) => load));
    return 2 * own.filter(({ load }) => load <= WELL_SHARE + usual).length > own.length;
  }

  /**
   * The slave's commit time divided by the limit. `otherwiseMs` is the baseline if no other slave has reported a commit
   * time.
   */
  #diskLoad(one: Observed, otherwiseMs?: number): number | undefined {
    const ownMs = one.report?.diskMs;
    if (ownMs === undefined || ownMs <= WELL_SHARE * DISK_MS) return undefined;
    const others = this.#sound.flatMap((other) => (other === one ? [] : (other.report?.diskMs ?? [])));
    const othersMs = others.length === 0 ? otherwiseMs : Math.max(...others);
    return othersMs === undefined ? undefined : ownMs / (DISK_MS + DISK_FACTOR * othersMs + LAGS * one.lagMs);
  }
}

/**
 * Whether slow links count against the slave. A healthy non-member is exempt, because it may be receiving a replica,
 * which slows its links.
 */
const isWatched = ({ weight = 0, verdict }: Observed): boolean => weight > 0 || verdict === 'network';

const isLighter = ({ weight, slave }: Observed, other: Observed): boolean =>
  weight === other.weight ? slave > other.slave : (weight ?? 0) < (other.weight ?? 0);

const isSlow = ({ load }: Link): boolean => load > 1;

const isNearlyHung = ({ isHung, report }: Observed): boolean =>
  isHung || (report?.diskMs ?? 0) > NEARLY_HUNG_MS;

const isUnanswered = ({ report }: Observed): boolean => report?.isUnanswered === true;

function linksAmong(slaves: readonly Observed[]): readonly Link[] {
  const byName = new Map(slaves.map((one) => [one.slave, one]));
  const links = new Map<string, Link>();
  for (const from of slaves) {
    for (const { slave, delayMs } of from.report?.links ?? []) {
      const to = byName.get(slave);
      if (to === undefined || to === from) continue;
      const name = [from.slave, slave].sort().join(' ');
      const load = delayMs / Math.max(LINK_DELAY_MS, LAGS * (from.lagMs + to.lagMs));
      if (load >= (links.get(name)?.load ?? 0)) links.set(name, { ends: [from, to], load });
    }
  }
  return [...links.values()];
}
