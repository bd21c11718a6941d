/** FT.SEARCH: matches the query, chooses a page of the matches, and reads the documents of that page. */
import { Double, type Reply } from '../../../common/reply.ts';
import { fieldNamed } from '../schema/index-schema.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { match } from '../matching/matches.ts';
import type { Work } from '../work.ts';
import { AttributeReader, type Found } from './attributes.ts';
import { pageOf } from './order.ts';
import type { QueryFlag } from './query-options.ts';
import { type HeadName, ResultList, sortKeyReplyOf } from './replies.ts';
import type { SearchRequest } from './search-request.ts';

export { parseSearch, type SearchRequest } from './search-request.ts';

interface HeadPart {
  readonly name: HeadName;
  readonly flag?: QueryFlag;
  readonly replyOf: (found: Found, docId: number, place: number) => Reply;
}

const HEAD: readonly HeadPart[] = [
  { name: 'id', replyOf: ({ snapshot }, docId) => snapshot.keyOf(docId) },
  {
    name: 'score',
    flag: 'WITHSCORES',
    replyOf: ({ page }, _, place) => new Double(page.scores?.[place] ?? 0),
  },
  { name: 'payload', flag: 'WITHPAYLOADS', replyOf: payloadOf },
  {
    name: 'sortkey',
    flag: 'WITHSORTKEYS',
    replyOf: (found, docId, place) =>
      sortKeyReplyOf(storedSortKeyOf(found, docId) ?? found.page.sortKeyAt(place)),
  },
];

export const headOf = ({ flags }: SearchRequest): readonly HeadPart[] =>
  HEAD.filter(({ flag }) => flag === undefined || flags.has(flag));

export function* search(request: SearchRequest, snapshot: Snapshot): Work<Reply> {
  const matches = yield* match(request.query, request.matchOptions, snapshot);
  const page = yield* pageOf(matches, request, snapshot);
  const results = yield* resultsOf({ request, snapshot, matches, page });
  const total = request.isCounted ? matches.docIds.length : page.places.length;
  return results.reply({ total, warnings: matches.warnings, isExpanded: request.isExpanded });
}

export function* resultsOf(found: Found): Work<ResultList> {
  const { request, snapshot, matches, page } = found;
  const parts = headOf(request);
  const names = parts.map(({ name }) => name);
  const results = new ResultList(names, snapshot.memory);
  const reader = request.content && new AttributeReader(request.content, found);
  for (const place of page.places) {
    const docId = matches.docIds[place] ?? 0;
    const head = parts.map(({ replyOf }) => replyOf(found, docId, place));
    if (reader === undefined) results.add(head, undefined);
    else {
      const document = snapshot.documentOf(docId);
      const record = reader.verbatimRecordOf(document);
      if (record === undefined) results.add(head, yield* reader.read(document, docId, place));
      else results.addHash(head, record);
    }
    yield;
  }
  return results;
}

/** When RediSearch returns a whole hash, it shows a sort key that is not SORTABLE as stored text, even a number. */
function storedSortKeyOf(
  { request: { sortBy, content }, snapshot }: Found,
  docId: number,
): string | undefined {
  if (sortBy === undefined || content?.isWhole !== true) return undefined;
  if (fieldNamed(snapshot.schema, sortBy.name)?.flags.has('SORTABLE') !== false) return undefined;
  const document = snapshot.documentOf(docId);
  return document.kind === 'HASH' ? document.get(sortBy.name)?.toString('latin1') : undefined;
}

/** Only hashes have payloads. */
function payloadOf({ snapshot }: Found, docId: number): Reply {
  const { payloadField } = snapshot.schema;
  if (payloadField === undefined) return undefined;
  const document = snapshot.documentOf(docId);
  const payload = document.kind === 'HASH' ? document.get(payloadField) : undefined;
  return payload === undefined || payload.length === 0 ? undefined : Buffer.from(payload);
}
