/**
 * A network of our own: each server in a network namespace, all of them on one bridge, with the driver beside it.
 *
 *     driver 10.88.0.1 ══ bridge ╦══ c1 10.88.0.2
 *                                ╠══ s1 10.88.0.11
 *                                ╚══ s2 10.88.0.12 …
 *
 * It lies inside the namespaces of room.ts and ends with them: nothing is to be taken down. What is cut is cut by
 * rules in the namespace of whoever is to hear less, each undone by itself, so that faults can overlap.
 */
import { mkdirSync } from 'node:fs';

import { toolOutput } from '../support/processes/tools.ts';

export const DRIVER = '10.88.0.1';

const NAMES = '/run/netns';

/** An address that no server has at first. */
export const spareAddressOf = (address: string): string =>
  address.replace(/\d+$/, (last) => `${Number(last) + 100}`);

export type Undo = () => Promise<void>;

/** What is dropped where it arrives: from some or anybody, all of it or a share. */
export interface Rule {
  readonly at: string;
  readonly from?: readonly string[];
  readonly share?: number;
  /** Only packets that are larger, or of this protocol. */
  readonly aboveBytes?: number;
  readonly protocol?: 'udp';
}

export class Network {
  readonly #addresses: ReadonlyMap<string, string>;

  private constructor(addresses: ReadonlyMap<string, string>) {
    this.#addresses = addresses;
  }

  static async open(coordination: readonly string[], slaves: readonly string[]): Promise<Network> {
    const addresses = new Map([
      ...coordination.map((id, at): [string, string] => [id, `10.88.0.${2 + at}`]),
      ...slaves.map((id, at): [string, string] => [id, `10.88.0.${11 + at}`]),
    ]);
    mkdirSync(NAMES, { recursive: true });
    // Names of namespaces are files; on a file system of our own they end with it.
    await toolOutput('mount', ['-t', 'tmpfs', 'tmpfs', NAMES]);
    await ip('link set lo up');
    await ip('link add nemesis type bridge');
    await ip(`addr add ${DRIVER}/24 dev nemesis`);
    await ip('link set nemesis up');
    for (const [id, address] of addresses) await plug(id, address);
    return new Network(addresses);
  }

  addressOf(id: string): string {
    const address = this.#addresses.get(id);
    if (address === undefined) throw new Error(`${id} has no address`);
    return address;
  }

  prefixOf(id: string): readonly string[] {
    return ['nsenter', `--net=${NAMES}/${id}`, '--'];
  }

  /** Gives a server another address. The driver still reaches it by the old one, and nobody else does. */
  async move(id: string, address: string): Promise<Undo> {
    const old = this.addressOf(id);
    const change = async (lines: readonly string[]): Promise<void> => {
      for (const line of lines) await ip(line);
    };
    await change([
      `-n ${id} addr del ${old}/24 dev eth0`,
      `-n ${id} addr add ${address}/24 dev eth0`,
      `-n ${id} addr add ${old}/32 dev lo`,
      `route add ${old} via ${address}`,
    ]);
    const hide = `echo 1 > /proc/sys/net/ipv4/conf/eth0/arp_ignore`;
    const [command = '', ...args] = [...this.prefixOf(id), 'sh', '-c', hide];
    await toolOutput(command, args);
    // Whoever has the old address in its ARP cache would still get through.
    await change([...this.#addresses.keys()].map((other) => `-n ${other} neigh flush to ${old}`));
    return () =>
      change([
        `route del ${old}`,
        `-n ${id} addr del ${old}/32 dev lo`,
        `-n ${id} addr del ${address}/24 dev eth0`,
        `-n ${id} addr add ${old}/24 dev eth0`,
      ]);
  }

  async drop(rules: readonly Rule[]): Promise<Undo> {
    const change = async (verb: '-A' | '-D'): Promise<void> => {
      await Promise.all(rules.map((rule) => this.#change(verb, rule)));
    };
    await change('-A');
    return () => change('-D');
  }

  async #change(verb: '-A' | '-D', { at, from, share, aboveBytes, protocol }: Rule): Promise<void> {
    const addressOf = (id: string): string => (id === DRIVER ? DRIVER : this.addressOf(id));
    const source = from === undefined ? [] : ['-s', from.map(addressOf).join(',')];
    const chance =
      share === undefined ? [] : ['-m', 'statistic', '--mode', 'random', '--probability', `${share}`];
    const size = aboveBytes === undefined ? [] : ['-m', 'length', '!', '--length', `0:${aboveBytes}`];
    const kind = protocol === undefined ? [] : ['-p', protocol];
    const argv = ['iptables', '-w', verb, 'INPUT', ...source, ...kind, ...size, ...chance, '-j', 'DROP'];
    const [command = '', ...args] = at === DRIVER ? argv : [...this.prefixOf(at), ...argv];
    await toolOutput(command, args);
  }
}

async function plug(id: string, address: string): Promise<void> {
  await ip(`netns add ${id}`);
  await ip(`link add to-${id} type veth peer name eth0 netns ${id}`);
  await ip(`link set to-${id} master nemesis up`);
  await ip(`-n ${id} addr add ${address}/24 dev eth0`);
  await ip(`-n ${id} link set eth0 up`);
  await ip(`-n ${id} link set lo up`);
}

const ip = (line: string): Promise<string> => toolOutput('ip', line.split(' '));
