/**
 * Shows the cluster to the dashboard: a stream of what changes, and a recording of the last minutes.
 *
 *     coordinator's state ──polled each 100 ms──► recording
 *                                             └─► every page that is open (server-sent events)
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

import type { Condition } from '../../../status/diagnosis/finding.ts';
import { isLed } from '../../../status/diagnosis/machines.ts';
import type { Latencies } from '../../../common/latencies.ts';
import type { Status } from '../../../common/message/admin.ts';
import type { Traffic } from '../../../status/picture.ts';
import { USAGE_EVERY_MS } from '../../../common/message/usage.ts';
import { PictureChanges, pictureOf } from '../../reporting/picture.ts';
import { type Edition, type Message, messageOf, Recording } from '../../reporting/recording.ts';
import { perSecond } from '../../reporting/reported-sum.ts';
import { Trends } from '../../reporting/trends.ts';
import { WriteLatency } from '../../reporting/write-latency.ts';
import type { State } from '../../state.ts';
import { JSON_TYPE, type HttpRoute, send, sendText } from './server.ts';

const LOOK_MS = 100;
/** Traffic figures are sent with every tenth poll, which is once a second. */
const LOOKS_PER_TRAFFIC = 10;

/** The interval between status samples grows by this much per slave, since a large cluster's status is long. */
const STATUS_MS_PER_SLAVE = 50;

const STREAMS_MAX = 32;
/** A browser with this much unsent data is disconnected. It reconnects, and gets a new snapshot. */
const BEHIND_BYTES_MAX = 1024 * 1024;

const compress = promisify(gzip);

export interface Watched {
  /** The coordinator's state. The object is replaced when the coordinator begins. */
  readonly state: () => State;
  /** Where slaves register. */
  readonly peerPort: number;
  /** The latencies of commands that pass through the gateway. Undefined if this server has no gateway. */
  latencies(): Latencies | undefined;
  /** A description of the metadata log's leader and voters. */
  journal(): string;
  status(): Status;
  conditionOf(status: Status): Condition;
  mayReadEvents(request: IncomingMessage): boolean;
}

/** The last sample of the status. */
interface Seen {
  readonly atMs: number;
  readonly isLed: boolean;
  readonly stats: Traffic;
}

export class LiveFeed {
  readonly #watched: Watched;
  readonly #writes = new WriteLatency();
  readonly #trends = new Trends();
  readonly #streams = new Map<ServerResponse, Edition>();
  #recording = new Recording();
  #seen: Seen | undefined;
  #timer: NodeJS.Timeout | undefined;
  #changes = new PictureChanges();
  #state: State | undefined;
  #looks = 0;
  #traffic = '';

  constructor(watched: Watched) {
    this.#watched = watched;
  }

  begin(): void {
    this.#timer ??= setInterval(() => this.#look(), LOOK_MS).unref();
  }

  /**
   * Stops polling, because this server is stopping or has become a standby. The recording is discarded, since a resumed
   * recording would not show that a period is missing.
   */
  rest(): void {
    if (this.#timer === undefined) return;
    this.#recording = new Recording();
    this.#traffic = '';
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /** Ends all streams. The pages reconnect, which checks their permissions again. */
  dismiss(): void {
    for (const response of this.#streams.keys()) response.end();
  }

  readonly stream: HttpRoute = (request, response) => {
    if (this.#streams.size >= STREAMS_MAX) return sendText(response, 503, 'too many pages are open');
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    response.on('close', () => this.#streams.delete(response));
    // Flush pending changes to the other streams first, since the new stream's snapshot already includes them.
    this.#look();
    const edition = this.#editionFor(request);
    this.#streams.set(response, edition);
    // Send the traffic figures again, since the recording of a quiet cluster may have none.
    this.#traffic = '';
    response.write(eventOf(this.#picture(Date.now())[edition]));
  };

  readonly recording: HttpRoute = async (request, response) => {
    const body = await compress(this.#recording.text(this.#editionFor(request)), { level: 1 });
    response.setHeader('content-encoding', 'gzip');
    send(response, 200, JSON_TYPE, body);
  };

  #editionFor(request: IncomingMessage): Edition {
    return this.#watched.mayReadEvents(request) ? 'whole' : 'withoutEvents';
  }

  #look(): void {
    const state = this.#watched.state();
    const at = Date.now();
    if (state !== this.#state) {
      this.#changes = new PictureChanges();
      this.#seen = undefined;
    }
    this.#state = state;
    this.#looks += 1;
    const isSecond = this.#looks % LOOKS_PER_TRAFFIC === 0;
    const traffic = isSecond ? this.#newTraffic(state) : undefined;
    const change = this.#changes.look(state, at);
    if (this.#recording.needsPicture(at)) this.#recording.begin(this.#picture(at), at);
    if (change === undefined && traffic === undefined) {
      // Without a leader nothing changes. Send an empty change, or a page would think that this server is silent.
      if (isSecond && this.#seen?.isLed === false) this.#broadcast(messageOf({ kind: 'change', at }));
      return;
    }
    const message = messageOf({
      kind: 'change',
      at,
      ...change,
      ...(traffic === undefined ? {} : { traffic }),
    });
    this.#recording.add(message);
    this.#broadcast(message);
  }

  #picture(at: number): Message {
    const state = this.#watched.state();
    const picture = pictureOf(state, at);
    const databases = state.view.settings.databases;
    const settings = { ...picture.settings, databases, peerPort: this.#watched.peerPort };
    return messageOf({ kind: 'picture', ...picture, settings });
  }

  /** The traffic figures; undefined if they have not changed. */
  #newTraffic(state: State): Traffic | undefined {
    const latencies = this.#watched.latencies();
    const writeMs = latencies === undefined ? this.#writes.meanMs(state.sessions) : undefined;
    const seen = this.#lookAtStatus(state);
    const traffic = {
      ...seen.stats,
      commands: seen.isLed ? perSecond(state.answered, state.now) : undefined,
      journal: this.#watched.journal(),
      latency: latencies && latencyOf(latencies),
      writeMs: writeMs && rounded(writeMs),
    };
    latencies?.clear();
    const text = JSON.stringify(traffic);
    if (text === this.#traffic) return undefined;
    this.#traffic = text;
    return traffic;
  }

  #lookAtStatus({ view }: State): Seen {
    const atMs = performance.now();
    const everyMs = Math.max(USAGE_EVERY_MS, STATUS_MS_PER_SLAVE * view.slaves.size);
    if (this.#seen !== undefined && atMs - this.#seen.atMs < everyMs) return this.#seen;
    const status = this.#watched.status();
    const trend = isLed(status) ? this.#trends.look(status, atMs) : {};
    this.#seen = {
      atMs,
      isLed: isLed(status),
      stats: { ...trend, condition: this.#watched.conditionOf(status) },
    };
    return this.#seen;
  }

  #broadcast(message: Message): void {
    for (const [response, edition] of this.#streams) {
      if (response.writableLength > BEHIND_BYTES_MAX) response.destroy();
      else response.write(eventOf(message[edition]));
    }
  }
}

const eventOf = (message: string): string => `data: ${message}\n\n`;

const rounded = (ms: number): number => Number(ms.toPrecision(2));

const latencyOf = (latencies: Latencies): Traffic['latency'] =>
  latencies.total === 0
    ? undefined
    : { medianMs: rounded(latencies.quantile(0.5)), p99Ms: rounded(latencies.quantile(0.99)) };
