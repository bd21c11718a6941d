/**
 * Builds a page of a backup. A partition's first page includes the search catalog, if any, so that index definitions
 * and documents are from the same instant (protocol, Q3).
 */
import { isList, type Reply } from '../../../common/reply.ts';
import { storedPageOf, type StoredPart, type StoredPlace } from '../reads/scan.ts';

export function backupPageOf(part: StoredPart, place: StoredPlace): Reply {
  const isFirst = part.database === 0 && place.slot === 0 && place.after === undefined;
  const catalog = isFirst ? part.databases.catalog() : [];
  const page = storedPageOf(part, place);
  if (catalog.length === 0 || !isList(page)) return page;
  const [next, records, others = []] = page;
  return [next, records, others, catalog];
}
