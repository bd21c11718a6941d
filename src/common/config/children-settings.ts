/** The settings for slaves that the coordination server starts itself. */
import type { Settings } from './setting.ts';

export const childrenSettings = {
  withSlaves: {
    kind: 'integer',
    option: 'with-slaves',
    group: 'Slaves',
    preset: 0,
    min: 0,
    max: 64,
    what: 'also start this many slaves on this machine, on the next ports; they stop with this program',
    why: 'They are named s1, s2, …, or by their addresses if there are other coordination servers. A slave uses about one core.',
  },
  slavePorts: {
    kind: 'text',
    form: 'ports',
    isOptional: true,
    option: 'slave-ports',
    group: 'Slaves',
    what: 'comma-separated ports of these slaves; by default those after --port',
    why: 'One for each slave of --with-slaves, in their order, or a single 0 for all. Their peer ports are 10000 higher.',
  },
  restartAfterMs: {
    kind: 'integer',
    option: 'restart-after',
    group: 'Slaves',
    preset: 0,
    min: 0,
    max: 3_600_000,
    unit: 'ms',
    what: 'ms before a slave of --with-slaves is restarted after a crash',
    why: 'To watch a failover.',
  },
} as const satisfies Settings;
