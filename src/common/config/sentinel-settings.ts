/** The settings of the coordination server's built-in Sentinel. */
import { PORT_MAX } from '../address.ts';
import type { Settings } from './setting.ts';

export const sentinelPortSetting = {
  kind: 'integer',
  option: 'sentinel-port',
  group: 'Network',
  min: 0,
  max: PORT_MAX,
  what: 'TCP port for Sentinel alone; 0: chosen by the system',
  why: 'Libraries need no password there.',
} as const;

export const sentinelSettings = {
  sentinelPort: { ...sentinelPortSetting, isOptional: true },
  sentinelName: {
    kind: 'names',
    option: 'sentinel-name',
    group: 'Network',
    preset: ['mymaster'],
    max: 16,
    what: 'what Sentinel clients call the master; may be repeated',
    why: 'Some client libraries find the master only under a name that is listed here.',
  },
  sentinelPassword: {
    kind: 'text',
    form: 'password',
    isOptional: true,
    option: 'sentinel-password',
    group: 'Network',
    what: 'the password of the Sentinel port',
    why: 'Better set as PIAZZA_SENTINEL_PASSWORD.',
  },
} as const satisfies Settings;
