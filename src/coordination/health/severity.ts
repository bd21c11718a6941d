/** The severity of a slave's recorded health problem: 0 if the slave is healthy or unknown. */
import type { SlaveId } from '../../common/ids.ts';
import { severityOf } from '../../common/message/health.ts';
import type { View } from '../../common/view.ts';

export const severityIn = ({ slaves }: View, slave: SlaveId): number => severityOf(slaves.get(slave)?.sick);
