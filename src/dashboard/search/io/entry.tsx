/** Where the bundle of the page about search begins. Like the tree's bundle, it has its own Preact, and needs no removal. */
import { render } from 'preact';

import type { Status } from '../../../common/message/admin.ts';
import { Indexes } from '../parts/indexes.tsx';

export const show = (place: Element, status: Status | undefined): void =>
  render(<Indexes status={status} />, place);
