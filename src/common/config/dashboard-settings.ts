/** The settings of the dashboard. */
import type { Settings } from './setting.ts';

export const dashboardSettings = {
  httpWrites: {
    kind: 'choice',
    option: 'http-writes',
    group: 'Security',
    choices: ['auto', 'yes', 'no'],
    preset: 'auto',
    what: 'whether the dashboard may change values and drain slaves; auto: only with a password, or on a loopback address',
    why: 'With a password, a visitor has the rights of their ACL user.',
  },
  httpName: {
    kind: 'hosts',
    isOptional: true,
    option: 'http-name',
    group: 'Security',
    max: 16,
    what: 'host name with a dot at which browsers and Prometheus reach the HTTP port; may be repeated',
    why: 'Other dotted host names are refused, to prevent DNS rebinding.',
  },
} as const satisfies Settings;
