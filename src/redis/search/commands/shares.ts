/** Runs a slave's share of a ring's query as a job, and collects the rows of each slice (`../ring/messages.ts`). */
import { Failure, type Reply } from '../../../common/reply.ts';
import { encoded } from '../../../common/wire/layout.ts';
import { encodeReply } from '../../resp/writer.ts';
import { parseAggregate } from '../aggregation/aggregate.ts';
import { searchError } from '../errors.ts';
import { parseHybrid } from '../hybrid/request.ts';
import { SnapshotBuilder } from '../index/snapshot-builder.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { ReplayingLexicon } from '../matching/corpus.ts';
import { parseSearch } from '../results/search.ts';
import { corpusShare, type Counted, highestShare } from '../ring/corpus-share.ts';
import { type Question, type ShareRequest, type ShareStep, SUMMARY, type Summary } from '../ring/messages.ts';
import { aggregateShare, hybridShare } from '../ring/pipeline-share.ts';
import { ROW } from '../ring/rows.ts';
import { type Output, searchShare } from '../ring/search-share.ts';
import { candidatesOf } from '../spelling/candidates.ts';
import { parseSpellcheck, type SpellingRequest } from '../spelling/request.ts';
import { interimIn, QUEUED } from '../steps.ts';
import type { Work } from '../work.ts';
import type { Call } from './call.ts';
import { settingsOf } from './config.ts';
import { batchOf } from './dropping.ts';
import { progressOf, statsOf } from './info.ts';
import type { Job } from './jobs.ts';
import { fieldsOf } from './legacy.ts';
import { noteUse, tagFieldOf } from './queries.ts';
import { builderOf, jobOf, type Querying } from './querying.ts';
import { runJob } from './running.ts';
import { queried, type Target } from './target.ts';

interface ShareJob extends Job {
  /** The encoded rows of the current slice. */
  readonly rows: Buffer[];
}

interface Sharing {
  readonly call: Call;
  readonly target: Target;
  readonly output: Output;
}

interface ShareQuery extends Pick<Querying, 'timeoutMs' | 'allowsOmissions'> {
  run(snapshot: Snapshot, builder: SnapshotBuilder): Work<Summary>;
}

export function beginShare(call: Call, { question, isResp3 }: ShareRequest): ShareStep | Failure {
  const target = queried(call);
  const rows: Buffer[] = [];
  const output: Output = { protocol: isResp3 ? 3 : 2, send: (row) => void rows.push(encoded(ROW, row)) };
  const share = shareQueryOf({ call, target, output }, question);
  const builder = builderOf(call, target);
  if (!(builder instanceof SnapshotBuilder)) return stepOf(builder, rows);
  const query = function* (snapshot: Snapshot): Work<Reply> {
    return encoded(SUMMARY, yield* share.run(snapshot, builder));
  };
  const { timeoutMs, allowsOmissions } = share;
  const querying = { settings: settingsOf(call), timeoutMs, allowsOmissions, query };
  const job: ShareJob = { rows, ...jobOf(call.host, builder, querying) };
  return stepOf(runJob(call, job), rows);
}

const isShareJob = (job: Job | undefined): job is ShareJob => job !== undefined && 'rows' in job;

export function resumeShare(call: Call, name: string): ShareStep | Failure {
  const job = call.host.state.jobs.take(name, undefined);
  return isShareJob(job) ? stepOf(runJob(call, job, name), job.rows) : { kind: 'refused' };
}

function stepOf(reply: Reply, rows: Buffer[]): ShareStep | Failure {
  if (reply instanceof Failure) return reply;
  const { kind = 'work', progress: job } = interimIn(reply) ?? {};
  if (kind === 'again') return { kind };
  if (kind === 'wait') return { kind: job === QUEUED ? 'queued' : 'indexing' };
  const summary = Buffer.isBuffer(reply) ? reply : undefined;
  return {
    kind: 'rows',
    covered: [],
    seqs: [],
    count: rows.length,
    chunk: Buffer.concat(rows.splice(0)),
    job,
    summary,
  };
}

function shareQueryOf(sharing: Sharing, question: Question): ShareQuery {
  const { call, target, output } = sharing;
  const { args, writeSet } = call;
  const parsed = [args, target.schema, settingsOf(call)] as const;
  const asked = <Request extends Counted>(
    request: Request,
    results: (request: Request, snapshot: Snapshot) => Work<Summary>,
  ): ShareQuery => ({
    timeoutMs: request.timeoutMs,
    run(own) {
      if (question.kind === 'corpus') return corpusShare(request, own);
      const snapshot = { ...own, lexicon: question.corpus && new ReplayingLexicon(question.corpus) };
      if (question.kind === 'highest') return highestShare(request, snapshot);
      noteUse(target, request.dialect);
      return results(request, snapshot);
    },
  });
  switch (call.name) {
    case 'ft.search':
      return asked(parseSearch(...parsed), (...query) => searchShare(...query, output));
    case 'ft.aggregate':
      return asked(parseAggregate(...parsed), (...query) =>
        aggregateShare(...query, writeSet.random, output),
      );
    case 'ft.hybrid':
      return asked(parseHybrid(...parsed), (...query) => hybridShare(...query, writeSet.random, output));
    case 'ft.spellcheck':
      return spellingShareOf(parseSpellcheck(...parsed));
    case 'ft.info':
      return {
        timeoutMs: 0,
        allowsOmissions: true,
        run: (snapshot, builder) => infoShare(sharing, snapshot, builder),
      };
    case 'ft.tagvals':
      return {
        run: (snapshot) =>
          keysShare(snapshot.fields.tags(tagFieldOf(args, target.schema)).values(snapshot), output),
      };
    case 'ft.mget':
      return { run: (snapshot) => documentsShare(sharing, snapshot) };
    case 'ft.dropindex':
      return { timeoutMs: 0, run: (snapshot) => batchShare(snapshot, output) };
    default:
      throw searchError('ERR this command has no share');
  }
}

const spellingShareOf = (request: SpellingRequest): ShareQuery => ({
  timeoutMs: request.timeoutMs,
  *run(snapshot) {
    return { total: 0, corpus: yield* candidatesOf(request, snapshot) };
  },
});

function* infoShare(
  { call, target }: Sharing,
  { count }: Snapshot,
  { segment }: SnapshotBuilder,
): Work<Summary> {
  yield;
  const stats = statsOf(call, target, segment);
  return {
    total: count,
    stats: { ...stats, dialects: [...stats.dialects], progress: progressOf(call, target, segment) },
  };
}

function* keysShare(keys: Work<readonly Buffer[]>, output: Output): Work<Summary> {
  const all = yield* keys;
  for (const key of all) {
    output.send({ key: key.toString('latin1') });
    yield;
  }
  return { total: all.length };
}

function* batchShare(snapshot: Snapshot, output: Output): Work<Summary> {
  const { total } = yield* keysShare(batchOf(snapshot), output);
  return { total, unsent: snapshot.count - total };
}

function* documentsShare({ call, output }: Sharing, snapshot: Snapshot): Work<Summary> {
  for (const name of call.args.slice(2)) {
    const fields = fieldsOf(name, snapshot);
    if (fields !== undefined) output.send({ key: name.toString('latin1'), reply: encodeReply(fields, 2) });
    yield;
  }
  return { total: 0 };
}
