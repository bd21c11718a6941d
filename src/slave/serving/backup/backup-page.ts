/**
 * A page for a backup. The first page of a partition also has the catalog of search, if that is not empty, so that definitions and
 * documents are of one instant (protocol, Q3). A client from before search refuses such a page, and so makes no backup without them.
 */
import { isList, type Reply } from '../../../common/reply.ts';
import { storedPageOf, type StoredPart, type StoredPlace } from '../scan.ts';

export function backupPageOf(part: StoredPart, place: StoredPlace): Reply {
  const isFirst = part.database === 0 && place.slot === 0 && place.after === undefined;
  const catalog = isFirst ? part.databases.catalog() : [];
  const page = storedPageOf(part, place);
  if (catalog.length === 0 || !isList(page)) return page;
  const [next, records, others = []] = page;
  return [next, records, others, catalog];
}
