/**
 * The metrics of search indexes, which the leader exports for each slave. Indexes that a slave's report does not list
 * by name appear only in the totals.
 */
import { INDEX_STATES } from '../../../common/index-report.ts';
import type { SlaveStatus, Status } from '../../../common/message/admin.ts';
import type { Metric, Series, Table } from './registry.ts';

/** The slaves that have sent their first report, which sets `commands`. */
const reporting = ({ slaves }: Status): readonly SlaveStatus[] =>
  slaves.filter(({ commands }) => commands !== undefined);

const perIndex =
  (figure: 'documents' | 'bytes' | 'progress' | 'failures'): Metric<Status>['read'] =>
  ({ slaves }) =>
    slaves.flatMap(({ id: slave, indexes }) =>
      (indexes?.listed ?? []).map((index): Series => [{ slave, index: index.name }, index[figure]]),
    );

export const indexTable: Table<Status> = {
  indexes: {
    kind: 'gauge',
    help: 'Search indexes of a slave, by state: ready, building, over-limit, or failed',
    read: (status) =>
      reporting(status).flatMap(({ id: slave, indexes }) =>
        INDEX_STATES.map((state): Series => [{ slave, state }, indexes?.counts[state] ?? 0]),
      ),
  },
  indexes_memory_bytes: {
    kind: 'gauge',
    help: 'Memory of all search indexes of a slave, which --index-memory limits',
    read: (status) => reporting(status).map(({ id, indexes }) => [{ slave: id }, indexes?.bytes ?? 0]),
  },
  index_documents: { kind: 'gauge', help: 'Documents in a search index', read: perIndex('documents') },
  index_memory_bytes: { kind: 'gauge', help: 'Memory of a search index', read: perIndex('bytes') },
  index_built_ratio: {
    kind: 'gauge',
    help: 'How far a search index is built, from 0 to 1',
    read: perIndex('progress'),
  },
  index_failures_total: {
    kind: 'counter',
    help: 'Times that a document could not be added to a search index',
    read: perIndex('failures'),
  },
};
