/** How sick a slave is by its record: 0 if it is sound or unknown. */
import type { SlaveId } from '../../common/ids.ts';
import { severityOf } from '../../common/message/health.ts';
import type { View } from '../../common/view.ts';

export const severityIn = ({ slaves }: View, slave: SlaveId): number => severityOf(slaves.get(slave)?.sick);
