/**
 * Which slaves show a symptom at this moment, and which show that they are well (protocol U2).
 *
 * A slave is only ever compared with the others: if all are equally slow, none shows a symptom. To be well, it must do better
 * than merely show none, or a slave at the edge would come and go. This file does not know for how long anything has lasted.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { HealthReport } from '../../common/message/health.ts';
import type { Ends } from './lossy-links.ts';
import type { Measured } from './signs.ts';

/** A live slave. */
export interface Observed {
  readonly slave: SlaveId;
  /** Undefined unless one has come lately. */
  readonly report: HealthReport | undefined;
  /** Programs of earlier versions send no reports. */
  readonly isReporting: boolean;
  /** By how much its next report is late, although none of its heartbeats is missing. */
  readonly overdueMs: number;
  /** How much it would cost to do without it. Undefined where a cut between two slaves makes neither sick. */
  readonly weight: number | undefined;
  /** For how long `isAtSlowLink` has held, less a share of the time for which it has not. */
  readonly slowLinkMs: number;
  /** The same for each of its links, whatever the others were like, by the slave at the other end. */
  readonly linksMs: ReadonlyMap<SlaveId, number>;
  readonly lagMs: number;
  readonly isBeating: boolean;
  /** How often its heartbeats were lost lately, up to twice. */
  readonly gaps: number;
  readonly isHung: boolean;
  readonly verdict: Measured | undefined;
}

/** Half of what TCP waits before it sends a packet again. */
export const LINK_DELAY_MS = 100;

/** So many times the limit: the probes of three seconds have no answer. */
const CUT_LOAD = 15;

/** Longer than a hiccup, or than it takes to see that a machine's other links are slow, too. */
export const SLOW_LINK_MS = 2_000;

/** Longer than one lost packet costs. */
const LOSSY_LINK_MS = 300;

/** TCP has sent a packet three times by then. */
const OVERDUE_MS = 700;

/** A disk is slow if it takes so many times longer than the slowest of the others, and so much more. */
const DISK_FACTOR = 3;
const DISK_MS = 60;

/** Beside disks that take so long, one that hangs for a moment is no worse. */
const NEARLY_HUNG_MS = 200;

/** A round trip, or a commit, may meet two delays of a main loop. */
const LAGS = 2;

/** A sick slave is well when it stays below this share of the limits. */
const WELL_SHARE = 0.5;

interface Link {
  readonly ends: readonly [Observed, Observed];
  /** The worse of what both ends have measured, as a share of the limit. */
  readonly load: number;
}

export class Symptoms {
  readonly #slaves: readonly Observed[];
  readonly #links: readonly Link[];
  /** Those with which others are compared. */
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

  /** Whether what was measured says so. Silence does not. */
  isWell(one: Observed): boolean {
    if (!one.isBeating || one.isHung || isUnanswered(one)) return false;
    if (one.isReporting && one.report?.diskMs === undefined) return false;
    return (this.#diskLoad(one, 0) ?? 0) <= WELL_SHARE && this.#hasGoodLinks(one);
  }

  /** Most of its links are slow, and at least two, while most others are not. One slow link has no culprit. */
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

  /** Its links to members are slow in turn, together for as long as a single one would have to be, and no others are. */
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

  /** The slow links between sound slaves, if they are few or have one end in common. */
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
   * Its control link stands still, and one of its links with it, while nothing else does. Either end may be at fault, but this one
   * hears no orders.
   */
  #isCutFromLeader(one: Observed): boolean {
    const isOverdue = ({ overdueMs, lagMs }: Observed): boolean => overdueMs > OVERDUE_MS + LAGS * lagMs;
    if (!isOverdue(one) || this.#slaves.some((other) => other !== one && isOverdue(other))) return false;
    const slow = this.#links.filter(isSlow);
    return slow.length > 0 && slow.every(({ ends }) => ends.includes(one));
  }

  /** One link stands still for good, or has been slow for long. */
  #isBehindCut(one: Observed): boolean {
    const load = this.#lonelyLoadAt(one);
    return load >= CUT_LOAD || (load > 0 && one.slowLinkMs >= SLOW_LINK_MS);
  }

  isAtSlowLink(one: Observed): boolean {
    return isWatched(one) && this.#lonelyLoadAt(one) > 0;
  }

  /** Of the only slow link, at the end that must stay away, or both would push each other out in turn. Otherwise 0. */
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

  /** Only its heartbeats get lost, or all but its own, which is what the leader's machine hears when it loses packets. */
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

  /** Its commits' time as a share of the limit. `otherwiseMs`: for the others, if none of them has measured. */
  #diskLoad(one: Observed, otherwiseMs?: number): number | undefined {
    const ownMs = one.report?.diskMs;
    if (ownMs === undefined || ownMs <= WELL_SHARE * DISK_MS) return undefined;
    const others = this.#sound.flatMap((other) => (other === one ? [] : (other.report?.diskMs ?? [])));
    const othersMs = others.length === 0 ? otherwiseMs : Math.max(...others);
    return othersMs === undefined ? undefined : ownMs / (DISK_MS + DISK_FACTOR * othersMs + LAGS * one.lagMs);
  }
}

/** Not a sound slave that is no member: a link over which a replica is copied is slow for a good reason. */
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
