/** Checks, before a live migration, whether Piazza can take over the search indexes of a source Redis. */
import { isUnread } from '../../redis/dumps/indexes/catalog-item.ts';
import { obstacleIn, withoutSkipped } from '../indexes/compatibility.ts';
import { listIn, textIn } from '../indexes/info-reader.ts';
import { catalogOfRedis, hidesAliases } from '../indexes/remote-catalog.ts';
import type { RemoteServer } from '../remote/server.ts';
import type { IsSkipped } from '../skipped-keys.ts';
import type { CheckFinding } from './finding.ts';

export async function indexFindings(
  server: Pick<RemoteServer, 'name' | 'ask'>,
  isSkipped: IsSkipped,
  lacksSearch = false,
): Promise<readonly CheckFinding[]> {
  const items = withoutSkipped(await catalogOfRedis(server), isSkipped);
  const [first] = items;
  if (first === undefined) return [];
  const findings: CheckFinding[] = [];
  const warn = (text: string): void => void findings.push({ severity: 'warning', text });
  // An index that FT.INFO does not fully describe is no obstacle, since the source's dump has its definition.
  const obstacle = obstacleIn(
    items.filter((item) => !isUnread(item)),
    lacksSearch,
  );
  if (obstacle !== undefined) findings.push({ severity: 'obstacle', text: obstacle });
  const lack = items.find(isUnread)?.lack;
  if (lack !== undefined) warn(`not all search indexes were checked, and a move by scan would stop: ${lack}`);
  else if (await hidesAliases(server, first.name))
    warn(
      `${server.name} cannot list the aliases of its search indexes: after a move by scan, add them again`,
    );
  const [setting] = listIn(await server.ask(['FT.CONFIG', 'GET', 'DEFAULT_DIALECT']));
  const dialect = Number(textIn(listIn(setting)[1]));
  if (dialect > 1) warn(`settings are not copied: Piazza needs FT.CONFIG SET DEFAULT_DIALECT ${dialect}`);
  return findings;
}
