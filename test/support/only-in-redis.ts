/** The commands of Piazza that Redis 8.8 has, and Valkey lacks. */
export const ONLY_IN_REDIS: ReadonlySet<string> = new Set([
  'delex',
  'digest',
  'hotkeys',
  'hotkeys|get',
  'hotkeys|help',
  'hotkeys|reset',
  'hotkeys|start',
  'hotkeys|stop',
  'increx',
  'xackdel',
  'xcfgset',
  'xdelex',
  'xidmprecord',
  'xnack',
]);
