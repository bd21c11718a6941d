/**
 * What lies between coordination servers. Each opens a link to every other one, and greets it there:
 *
 *     C2 ── greets, hears a leader or none, answers ──► C
 *        ◄── questions to its voter, what the leader says ──
 *
 * A link keeps its order. When it breaks, the two ends may hear of it at different times, and whoever has opened it makes a
 * new one; a cut lets what is said vanish until both notice.
 */
import type { VoterReply, Question } from '../../src/common/metadata-log/voter.ts';
import { encodeVoterMessage } from '../../src/common/metadata-log/voter-codec.ts';
import { SILENCE_MS } from '../../src/common/message/servers.ts';
import { wireOf } from '../../src/common/view.ts';
import type { CoordinationProcess } from './coordination.ts';
import type { Word } from './coordination-deps.ts';
import { bytesIn } from './packet-loss.ts';
import type { Cuts } from './weather.ts';
import type { World } from './world.ts';

interface ServerLink {
  /** At the server that is dialled. Slaves' links have other numbers. */
  readonly number: number;
  readonly from: CoordinationProcess;
  readonly to: CoordinationProcess;
  /** The start of the one that dials. */
  readonly life: number;
  /** The start of the server that is dialled. */
  readonly lifeAtTo: number;
  isOpenAtFrom: boolean;
  isOpenAtTo: boolean;
  /** Once something did not get through, nothing behind it does. */
  isStuck: boolean;
  readonly lastArrival: { there: number; back: number };
}

/** What a server says takes so much longer, until then. */
interface Lag {
  readonly until: number;
  readonly ms: number;
}

type Direction = 'there' | 'back';

/** A server that has restarted hears nothing of what was sent to its earlier start. */
const isOpenAtHearer = (link: ServerLink, direction: Direction): boolean =>
  direction === 'there'
    ? link.isOpenAtTo && link.to.process.life === link.lifeAtTo
    : link.isOpenAtFrom && link.from.process.life === link.life;

interface Options {
  /** For a link. */
  readonly newNumber: () => number;
  /** The voter of a server has answered. */
  readonly said: (server: CoordinationProcess, reply: VoterReply) => void;
}

export class ServerNetwork {
  readonly #world: World;
  readonly #servers: readonly CoordinationProcess[];
  readonly #cuts: Cuts;
  readonly #options: Options;
  readonly #links = new Map<number, ServerLink>();
  readonly lags = new Map<CoordinationProcess, Lag>();

  constructor(world: World, servers: readonly CoordinationProcess[], cuts: Cuts, options: Options) {
    this.#world = world;
    this.#servers = servers;
    this.#cuts = cuts;
    this.#options = options;
  }

  /** A server has started: it connects to all others from now on. */
  started(from: CoordinationProcess): void {
    for (const to of this.#servers) if (to !== from) this.#dial(from, to);
  }

  #dial(from: CoordinationProcess, to: CoordinationProcess): void {
    const { life } = from.process;
    from.process.in(this.#world.between(50, 150), () => {
      if (from.process.life !== life) return;
      if (to.isUp && this.#cuts.joins(from.name, to.name)) this.#open(from, to);
      else this.#dial(from, to);
    });
  }

  #open(from: CoordinationProcess, to: CoordinationProcess): void {
    const link: ServerLink = {
      number: this.#options.newNumber(),
      from,
      to,
      life: from.process.life,
      lifeAtTo: to.process.life,
      isOpenAtFrom: true,
      isOpenAtTo: true,
      isStuck: false,
      lastArrival: { there: 0, back: 0 },
    };
    this.#links.set(link.number, link);
    const { serverHello } = from;
    this.#carry(link, 'there', () => {
      // What a leader says comes before its first question.
      const { word } = to;
      if (word !== undefined) this.#tell(link, word);
      to.onServer(link.number, serverHello, from.name);
    });
  }

  /** Tells all others whether this one hears a leader, or leads. */
  hears(from: CoordinationProcess, isLed: boolean): void {
    for (const link of this.#links.values())
      if (link.from === from && link.isOpenAtFrom)
        this.#carry(link, 'there', () => link.to.heardOf(link.number, isLed));
  }

  /** The leader tells all who are connected to it. */
  tellAll(to: CoordinationProcess): void {
    const { word } = to;
    if (word === undefined || this.#links.size === 0) return;
    for (const link of this.#links.values()) if (link.to === to) this.#tell(link, word);
  }

  tellBusy(to: CoordinationProcess): void {
    for (const link of this.#links.values())
      if (link.to === to) this.#carry(link, 'back', () => link.from.hearBusy());
  }

  #tell(link: ServerLink, word: Word): void {
    this.#carry(
      link,
      'back',
      () => link.from.hear(word),
      () => JSON.stringify(wireOf(word.view)).length,
    );
  }

  /** Returns false if this is no server's link. */
  ask(number: number, question: Question): boolean {
    const link = this.#links.get(number);
    if (link === undefined) return false;
    this.#carry(
      link,
      'back',
      () =>
        link.from.asked(link.to.name, question, (reply) => {
          if (link.from.process.life !== link.life || !link.isOpenAtFrom) return;
          this.#carry(
            link,
            'there',
            () => link.to.answered(number, reply),
            () => bytesIn(encodeVoterMessage(reply)),
          );
          this.#options.said(link.from, reply);
        }),
      () => bytesIn(encodeVoterMessage(question)),
    );
    return true;
  }

  /** `bytes`: its size, if that may be more than a few. */
  #carry(link: ServerLink, direction: Direction, happen: () => void, bytes = (): number => 0): void {
    const { from, to, lastArrival } = link;
    const [sender, hearer] = direction === 'there' ? [from, to] : [to, from];
    const { now } = this.#world;
    const { until, ms } = this.lags.get(sender) ?? { until: 0, ms: 0 };
    const delayMs = this.#cuts.delayOf(sender.name, hearer.name, { bytes, behind: lastArrival[direction] });
    if (delayMs > SILENCE_MS) this.#world.in(SILENCE_MS, () => this.#break(link));
    lastArrival[direction] = Math.max(lastArrival[direction], now + 1 + delayMs + (now < until ? ms : 0));
    this.#world.at(lastArrival[direction], () => {
      if (!link.isStuck && !this.#cuts.reaches(sender.name, hearer.name)) this.#getStuck(link);
      if (link.isStuck) return;
      hearer.process.to(() => {
        if (isOpenAtHearer(link, direction)) happen();
      });
    });
  }

  /** What was lost is not said again on this link: sooner or later its ends give it up. */
  #getStuck(link: ServerLink): void {
    link.isStuck = true;
    this.#world.in(this.#world.between(200, 2_500), () => this.#break(link));
  }

  /** A server has ended, or hangs up on all who are connected to it. */
  ended(server: CoordinationProcess): void {
    for (const link of [...this.#links.values()])
      if (link.to === server || link.from === server) this.#break(link);
  }

  hangUpAll(to: CoordinationProcess): void {
    for (const link of [...this.#links.values()]) if (link.to === to) this.#break(link);
  }

  /** One of its ends, chosen by chance, may hear of it later. */
  #break(link: ServerLink): void {
    if (!this.#links.delete(link.number)) return;
    const lateMs = this.#world.chance(20) ? this.#world.between(100, 2_000) : 0;
    const isLateThere = this.#world.chance(50);
    this.#world.in(isLateThere ? lateMs : 0, () => this.#closeAtTo(link));
    this.#world.in(isLateThere ? 0 : lateMs, () => this.#closeAtFrom(link));
  }

  #closeAtTo(link: ServerLink): void {
    const { to, number } = link;
    to.process.to(() => {
      link.isOpenAtTo = false;
      to.left(number);
    });
  }

  #closeAtFrom(link: ServerLink): void {
    const { from, to, life } = link;
    if (from.process.life !== life) return;
    from.process.to(() => {
      link.isOpenAtFrom = false;
      from.lost(to.name);
      this.#dial(from, to);
    });
  }
}
