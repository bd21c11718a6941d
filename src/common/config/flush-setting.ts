/** The flush setting of all servers. */
import type { Setting } from './setting.ts';

export const flushSetting = {
  kind: 'choice',
  option: 'allow-flush',
  group: 'Advanced',
  choices: ['no', 'yes'],
  preset: 'yes',
  what: 'whether FLUSHALL and FLUSHDB are allowed at this server',
  why: "Default: As in Redis. Slaves of --with-slaves use the coordination server's setting.",
} as const satisfies Setting;
