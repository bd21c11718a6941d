/**
 * The I/O layer of the pub/sub mesh (`redis/mesh/mesh.ts`): dials the client ports of all other servers that this
 * process knows.
 *
 *     a slave     dials the other slaves of its view
 *     a gateway   of a coordination server dials all slaves, and the other such gateways
 *
 * Links that others open arrive at the dispatcher (`redis/frontend/pubsub/accepted-link.ts`).
 */
import { setTimeout as pause } from 'node:timers/promises';

import { type Address, formatAddress } from '../../common/address.ts';
import { BUSY_THRESHOLD_MS } from '../../common/busy.ts';
import type { SlaveId } from '../../common/ids.ts';
import { idleClock, now } from '../../common/io/clock.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type { Log } from '../../common/io/log.ts';
import { isList } from '../../common/reply.ts';
import { after, type Instant } from '../../common/time.ts';
import type { View } from '../../common/view.ts';
import { CONNECTION_REFUSED } from '../../redis/resp/io/client-connection.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { meshGreetingOf, notThatServer } from '../../redis/frontend/pubsub/accepted-link.ts';
import { frameIn, argsOfFrame } from '../../redis/mesh/frames.ts';
import { slaveIn } from '../../redis/mesh/machines.ts';
import { GATEWAY_TIMEOUT_MS, type Link } from '../../redis/mesh/mesh.ts';
import { PubSub, type PubSubOptions } from '../../redis/frontend/pubsub/pubsub.ts';
import { dialListOf, type DialAddress } from '../dial-list.ts';
import { RecentGateways } from '../recent-gateways.ts';
import { KEEP_ALIVE_MS, SlaveConnections } from './slave-connections.ts';

/**
 * How long a slave may stay silent beyond the script time limit, or after it was last known to be busy. This can be
 * generous, because the cluster view reports a dead slave much sooner.
 */
const SLAVE_SLACK_MS = 5_000;

/**
 * How long a starting server waits for its first cluster view, and then for the other gateways, before it accepts
 * subscriptions and messages.
 */
const VIEW_MS_MAX = 5_000;
const GATEWAYS_MS_MAX = 1_000;

/** How long a stopping server waits for the other servers to confirm its last messages. */
const CLOSING_MS = 500;
const LOOK_MS = 5;

const GATEWAY = 'gateway:';

export const meshNameOfSlave = (id: SlaveId, nonce: string): string => `${id}/${nonce}`;
export const meshNameOfGateway = (nonce: string): string => `${GATEWAY}${nonce}`;

export interface MeshLinksOptions extends Pick<PubSubOptions, 'scriptCache' | 'settings' | 'machine'> {
  readonly name: string;
  readonly secret: ClusterSecret | undefined;
  readonly log: Log;
  /** The expected number of coordination servers' gateways, not counting this one. */
  readonly gateways: () => number;
  /** When a slave was last known to be busy with long work. */
  readonly busyAt: () => Instant;
}

export class MeshLinks {
  readonly pubsub: PubSub;
  readonly #name: string;
  readonly #gatewaysExpected: () => number;
  readonly #connections: SlaveConnections<string>;
  readonly #links = new Map<string, Link>();
  readonly #gateways = new RecentGateways(idleClock, () => this.#dial());
  #view: View | undefined;
  #isClosed = false;

  constructor({ name, machine, scriptCache, settings, secret, log, gateways, busyAt }: MeshLinksOptions) {
    this.#name = name;
    this.#gatewaysExpected = gateways;
    this.pubsub = new PubSub({
      name,
      machine,
      scriptCache,
      settings,
      log,
      after: (ms, then) => idleClock.after(ms, then),
      wall: () => idleClock.wall(),
      soon: (then) => void setImmediate(then),
      isBusy: (peer) => !peer.startsWith(GATEWAY) && now() < after(busyAt(), SLAVE_SLACK_MS),
    });
    this.pubsub.machines.displayNameOf = (peer) => this.#displayNameOf(peer);
    this.pubsub.expectPeers(() => this.#isListKnown);
    idleClock.after(VIEW_MS_MAX, () => this.pubsub.expectNoMore());
    this.#connections = new SlaveConnections<string>((peer) => meshGreetingOf(name, peer), secret, {
      keepAliveMs: KEEP_ALIVE_MS,
      opened: (peer) => this.#onOpened(peer),
      replies: (peer, replies) => {
        for (const raw of replies) this.#onFrame(peer, raw);
      },
      closed: (peer) => this.#onClosed(peer),
      failed: (peer, why) => {
        if (why === CONNECTION_REFUSED || why.endsWith(notThatServer.text)) this.pubsub.mesh.refused(peer);
      },
    });
  }

  /** Connects to the slaves of the current view. */
  follow(view: View): void {
    if (this.#view === undefined) idleClock.after(GATEWAYS_MS_MAX, () => this.pubsub.expectNoMore());
    this.#view = view;
    this.#dial();
  }

  /** Connects to the gateways of the other coordination servers. The map's keys are their names in the mesh. */
  followGateways(gateways: ReadonlyMap<string, Address>): void {
    this.#gateways.follow(gateways);
    this.#dial();
  }

  /** Resolves when the other servers have confirmed all messages sent so far, or after a short timeout. */
  async flush(): Promise<void> {
    const receipt = this.pubsub.mesh.confirm();
    const end = now() + CLOSING_MS;
    while (!receipt.isDone && now() < end) await pause(LOOK_MS);
  }

  close(): void {
    this.#isClosed = true;
    this.#connections.close();
  }

  get #isListKnown(): boolean {
    const gateways = this.pubsub.mesh.peers.filter((name) => name.startsWith(GATEWAY));
    return this.#view !== undefined && gateways.length >= this.#gatewaysExpected();
  }

  #displayNameOf(peer: string): string {
    if (!peer.startsWith(GATEWAY)) return slaveIn(peer);
    const address = this.#gateways.all.get(peer);
    return address === undefined ? 'a gateway' : formatAddress(address);
  }

  #dial(): void {
    if (this.#isClosed) return;
    const places = new Map<string, DialAddress>();
    for (const [id, place] of this.#view === undefined ? [] : dialListOf(this.#view))
      places.set(meshNameOfSlave(id, place.nonce), place);
    for (const [name, address] of this.#gateways.all) places.set(name, { ...address, nonce: name });
    places.delete(this.#name);
    const slaveMs = (this.#view?.settings.scriptTimeLimitMs ?? BUSY_THRESHOLD_MS) + SLAVE_SLACK_MS;
    const timeoutMsOf = (name: string): number =>
      this.#gateways.all.has(name) ? GATEWAY_TIMEOUT_MS : slaveMs;
    this.#connections.follow(places);
    this.pubsub.mesh.follow(new Map([...places.keys()].map((name) => [name, timeoutMsOf(name)])));
  }

  #onOpened(peer: string): void {
    const link: Link = {
      send: (frame) => this.#connections.sendNow(peer, encodeCommand(argsOfFrame(frame))),
      close: () => this.#connections.drop(peer, 'it is dropped from the mesh'),
    };
    this.#links.set(peer, link);
    this.pubsub.mesh.opened(peer, link);
  }

  #onFrame(peer: string, raw: Buffer): void {
    const link = this.#links.get(peer);
    if (link === undefined) return;
    const args = decodeReply(raw);
    const frame = isList(args) && args.every((arg) => Buffer.isBuffer(arg)) ? frameIn(args) : undefined;
    if (frame === undefined) this.#connections.drop(peer, 'it sent an invalid frame');
    else this.pubsub.mesh.heard(peer, link, frame);
  }

  #onClosed(peer: string): void {
    const link = this.#links.get(peer);
    this.#links.delete(peer);
    if (link !== undefined) this.pubsub.mesh.closed(peer, link);
  }
}
