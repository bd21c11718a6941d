/**
 * The exports of the package `piazza`.
 *
 *     await using piazza = await PiazzaClient.connect({ addresses: ['127.0.0.1:7000'] });
 *     await piazza.put('colour', 'ochre');
 */
export {
  type CallOptions,
  type CommandOptions,
  type ConnectOptions,
  type EventsOptions,
  type ForfeitOptions,
  type RescueOptions,
  PiazzaClient,
  type PutOptions,
} from './client.ts';
export {
  AbortedError,
  AnswerError,
  PiazzaError,
  RefusedError,
  TimeoutError,
  UncertainError,
  type UncertainReason,
  UnreachableError,
  UsageError,
} from './errors.ts';
export type { Purpose } from './retry.ts';
export type { Collection } from '../redis/datatypes/collection.ts';
export type { CollectionType } from '../redis/datatypes/table.ts';
export type { FoundKey, ScanPage, ScanRecord } from './scan-page.ts';
export type {
  ClusterEvent,
  ClusterState,
  EventKind,
  Healing,
  KeyRange,
  DeadGateway,
  DivergedPartition,
  LostPartition,
  Place,
  RingPicture,
  RingSeat,
  RingSlave,
  SlaveState,
  SlaveStatus,
  Status,
  TableCount,
  Where,
} from '../common/message/admin.ts';
export { Double, Failure, Pairs, type Reply, Simple } from '../common/reply.ts';
