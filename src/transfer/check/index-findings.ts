/** Checks, before a live migration, whether Piazza can take over the search indexes of a source Redis. */
import { isUnread } from '../../redis/dumps/indexes/catalog-item.ts';
import { obstacleIn, withoutSkipped } from '../indexes/compatibility.ts';
import { listIn, textIn } from '../indexes/info-reader.ts';
import { catalogOfRedis } from '../indexes/remote-catalog.ts';
import { unlistedAt } from '../indexes/unlisted.ts';
import type { RemoteServer } from '../remote/server.ts';
import { skippingIndexes } from '../skipped-keys.ts';
import { type CheckFinding, notChecked } from './finding.ts';

export interface IndexCheck {
  readonly skip: readonly string[];
  readonly isByScan: boolean;
}

export async function indexFindings(
  server: Pick<RemoteServer, 'name' | 'ask'>,
  { skip, isByScan }: IndexCheck,
): Promise<readonly CheckFinding[]> {
  const items = withoutSkipped(await catalogOfRedis(server), skippingIndexes(skip));
  const findings: CheckFinding[] = [];
  const warn = (text: string): void => void findings.push({ severity: 'warning', text });
  // An index that FT.INFO does not fully describe stops only a scan, since the source's dump has its definition.
  const obstacle = obstacleIn(isByScan ? items : items.filter((item) => !isUnread(item)));
  if (obstacle !== undefined) findings.push({ severity: 'obstacle', text: obstacle });
  const lack = items.find(isUnread)?.lack;
  if (lack !== undefined && !isByScan)
    findings.push(notChecked(`not all search indexes were checked, and a move by scan would stop: ${lack}`));
  const unlisted = lack === undefined ? await unlistedAt(server, items, skip) : undefined;
  if (unlisted !== undefined && isByScan) findings.push({ severity: 'obstacle', text: unlisted });
  else if (unlisted !== undefined) warn(`a move by scan would stop: ${unlisted}`);
  if (items.length === 0) return findings;
  const [setting] = listIn(await server.ask(['FT.CONFIG', 'GET', 'DEFAULT_DIALECT']));
  const dialect = Number(textIn(listIn(setting)[1]));
  if (dialect > 1) warn(`settings are not copied: Piazza needs FT.CONFIG SET DEFAULT_DIALECT ${dialect}`);
  return findings;
}
