/** The zone setting of all servers. Its alias is Valkey's name for it. */
import type { Setting } from './setting.ts';

export const zoneSetting = {
  kind: 'text',
  form: 'name',
  isOptional: true,
  option: 'zone',
  alias: 'availability-zone',
  group: 'Network',
  what: 'failure zone of this server: its rack, room or data centre',
  why: "Replicas of a key, and voters of the metadata log, go to different zones if possible. Without one, a server's zone is its machine.",
} as const satisfies Setting;
