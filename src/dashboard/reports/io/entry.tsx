/**
 * The entry point of the separately loaded bundle with the Clients, Search, Slow log and Hot keys pages. The bundle has
 * its own copy of Preact. It also finds the partitions of keys.
 */
import { render } from 'preact';

import type { Status } from '../../../common/message/admin.ts';
import { Clients } from '../../parts/clients.tsx';
import { HotKeys } from '../../parts/hot-keys.tsx';
import { SlowLog } from '../../parts/slow-log.tsx';
import type { Scene } from '../../scene.ts';
import { Indexes } from '../../search/parts/indexes.tsx';

export { partitionOfKey } from '../../../common/slot.ts';

export interface ReportProps {
  readonly page: 'clients' | 'search' | 'slowlog' | 'hotkeys';
  readonly scene: Scene;
  readonly status: Status | undefined;
  readonly isOneList: boolean;
}

function Report({ page, scene, status, isOneList }: ReportProps) {
  if (page === 'clients') return <Clients isOneList={isOneList} />;
  if (page === 'hotkeys') return <HotKeys scene={scene} isOneList={isOneList} />;
  return page === 'search' ? <Indexes status={status} /> : <SlowLog isOneList={isOneList} status={status} />;
}

export const show = (place: Element, props: ReportProps): void => render(<Report {...props} />, place);

/** Unmounts a page, which ends its polling. */
export const hide = (place: Element): void => render(undefined, place);
