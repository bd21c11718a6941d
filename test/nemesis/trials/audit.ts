/** Holds a cluster, its replicas and its backups against a ledger. Each check throws what it finds wrong. Nobody may write meanwhile. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { newReader } from '../../../src/transfer/files/dump-file.ts';
import { pause } from '../../support/processes/program.ts';
import type { Server } from '../server.ts';
import {
  type Content,
  ELEMENT,
  elementOf,
  keyTypes,
  numbersOf,
  roundedExpiry,
  textsIn,
} from './ledger-keys.ts';
import { contentsOf, type Entry, isPresent, type Ledger, type Reading } from './ledger.ts';
import type { Machines } from './machines.ts';
import { insist } from './pipeline.ts';

/** Longer than a failover followed by the rebuilding of a small replica. */
const REPLY_MS = 30_000;

/** A follower may show what a key held before for so long. */
const LAG_MS = 10_000;

const AGAIN_MS = 50;

function refuseAny(where: string, wrong: Reading['wrong']): void {
  const [first] = wrong;
  if (first !== undefined)
    throw new Error(`${where}: ${wrong.length} keys are wrong; ${first.entry.key} ${first.why}`);
}

/** One read of everything, in which an error is as good as the right reply. */
export async function glance(ledger: Ledger, { id, spec }: Server): Promise<void> {
  refuseAny(`through ${id}`, (await ledger.read(spec, ledger.entries, 'looks')).wrong);
}

/** Every key must answer, and there must be no other. */
export async function auditThrough(ledger: Ledger, server: Server): Promise<void> {
  await readAll(ledger, server, 'settles');
  const [listed = null] = await insist(server.spec, [['KEYS', '*']]);
  const due = new Set(ledger.entries.filter(({ content }) => isPresent(content)).map(({ key }) => key));
  const keys = new Set(textsIn(listed));
  const odd = [...keys, ...due].filter((key) => keys.has(key) !== due.has(key));
  if (odd.length > 0)
    throw new Error(`through ${server.id}: KEYS is wrong about ${odd.slice(0, 5).join(', ')}`);
}

/** What this machine itself holds. */
export const auditReplica = (ledger: Ledger, server: Server): Promise<void> =>
  readAll(ledger, server, 'replica');

async function readAll(ledger: Ledger, { id, spec }: Server, how: 'settles' | 'replica'): Promise<void> {
  const where = how === 'replica' ? `at the replica of ${id}` : `through ${id}`;
  const address = how === 'replica' ? { host: spec.host, port: spec.readPort } : spec;
  const deadline = performance.now() + REPLY_MS;
  for (let left = ledger.entries; ; await pause(AGAIN_MS)) {
    const { wrong, unanswered } = await ledger.read(address, left, how);
    const mayLag = ({ changedAt }: Entry): boolean =>
      how === 'replica' && performance.now() < changedAt + LAG_MS;
    refuseAny(
      where,
      wrong.filter(({ entry }) => !mayLag(entry)),
    );
    const open = [...wrong, ...unanswered];
    if (open.length === 0) return;
    if (performance.now() > deadline)
      throw new Error(`${where}: ${open.length} keys have no answer within ${REPLY_MS} ms: ${open[0]?.why}`);
    left = open.map(({ entry }) => entry);
  }
}

export interface Dumped {
  /** One character for each byte. */
  readonly value: string;
  readonly expiresAt: number | undefined;
}

/** The keys of a backup; undefined if `piazza-client` says that it has failed. */
export async function backupThrough(
  machines: Machines,
  server: Server,
): Promise<ReadonlyMap<string, Dumped> | undefined> {
  const file = join(machines.dir, 'backup.rdb');
  rmSync(file, { force: true });
  const { status, err } = await machines.client(server, 'backup', file);
  machines.tell(`a backup through ${server.id} ends with ${status}: ${err.trim()}`);
  if (status === undefined) throw new Error(`a backup through ${server.id} did not end`);
  if (status !== 0) return undefined;
  const reader = newReader();
  const keys = new Map<string, Dumped>();
  for (const { key, value, expiresAtMs } of reader.push(readFileSync(file))) {
    const before = keys.get(key.toString())?.value ?? '';
    keys.set(key.toString(), { value: before + (value?.toString('latin1') ?? ''), expiresAt: expiresAtMs });
  }
  reader.end();
  return keys;
}

export function auditBackup({ entries }: Ledger, dumped: ReadonlyMap<string, Dumped>): void {
  const known = new Set(entries.map(({ key }) => key));
  const stranger = [...dumped.keys()].find((key) => !known.has(key));
  if (stranger !== undefined) throw new Error(`a backup has the key ${stranger}, which nobody wrote`);
  const wrong = entries
    .filter((entry) => !contentsOf(entry).some((content) => isDumpOf(entry, content, dumped.get(entry.key))))
    .map((entry) => ({ entry, why: dumped.has(entry.key) ? 'holds something else' : 'is missing' }));
  refuseAny('in a backup that succeeded', wrong);
}

/** Of a collection only the elements are compared, which stand in its record as they are. */
function isDumpOf({ key, type }: Entry, content: Content, dumped: Dumped | undefined): boolean {
  if (dumped === undefined || !isPresent(content)) return dumped === undefined && !isPresent(content);
  if (roundedExpiry(dumped.expiresAt ?? 0) !== (content.expiresAt ?? 0)) return false;
  const numbers = numbersOf(content);
  if (type === 'string' || type === 'counter') return dumped.value === keyTypes[type].texts(key, numbers)[0];
  const elements = [...new Set(dumped.value.match(ELEMENT))].sort();
  return elements.join() === numbers.map((number) => elementOf(key, number)).join();
}
