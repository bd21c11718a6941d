/**
 * The entry point of the separately loaded bundle with the Search and Slow log pages. The bundle has its own copy of
 * Preact, and its pages need no unmounting. It also finds the partitions of keys, and shows Bloom filters,
 * time series and vector sets.
 */
import { render } from 'preact';

import type { Status } from '../../../common/message/admin.ts';
import { type ModuleProps, ModuleValue } from '../../data/parts/module-value.tsx';
import { SlowLog } from '../../parts/slow-log.tsx';
import { Indexes } from '../../search/parts/indexes.tsx';

export { partitionOfKey } from '../../../common/slot.ts';

export interface ReportProps {
  readonly page: 'search' | 'slowlog';
  readonly status: Status | undefined;
  readonly isOneList: boolean;
}

export const show = (place: Element, { page, status, isOneList }: ReportProps): void =>
  render(page === 'search' ? <Indexes status={status} /> : <SlowLog isOneList={isOneList} />, place);

export const showValue = (place: Element, props: ModuleProps): void =>
  render(<ModuleValue {...props} />, place);
