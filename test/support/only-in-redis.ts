/** The commands of Piazza that Redis 8.8 has, and Valkey lacks. */
export const ONLY_IN_REDIS: ReadonlySet<string> = new Set([
  'delex',
  'digest',
  'increx',
  'xackdel',
  'xcfgset',
  'xdelex',
  'xidmprecord',
  'xnack',
]);
