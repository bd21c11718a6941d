/**
 * Seeded commands on streams. Ids rise slowly, and commands name the latest ones, so that they meet. No reply depends
 * on a clock or on the nodes of Redis: there is no `*` and no `~`, and an entry is idle for no time or for days.
 */
import type { Args, Draw, Makers } from './random-commands.ts';

/** Only commands on streams name these. */
export const streamKeys = ['x1', 'x2'].map((name) => Buffer.from(name));

const ODD_IDS =
  '0 0-0 - + $ > x 1- -1 1-2-3 (0 (- (+ 01-+2 0-* 1-1-* 18446744073709551616 (18446744073709551615-18446744073709551615';

/**
 * Of the arguments between bars, one is taken, and one that ends with `?` only sometimes. `_` joins arguments that come together.
 *
 * In Valkey 9.1, a group can have read more entries than were added. So no count of read entries is above 0 here, and that of
 * added entries only rises.
 */
const FORMS = {
  xadd: [
    'KEY NEW f|g 1|v',
    'KEY NEW f 1 g 2',
    'KEY NEW f 1',
    'KEY NOMKSTREAM? MAXLEN_9|maxlen_=_20|MINID_ID|MAXLEN_-1|LIMIT_1|LIMIT_0|MINID_1_MAXLEN_1 NEW|NEW|ID f v f?',
  ],
  xtrim: ['KEY MAXLEN_8|MAXLEN_0|MAXLEN_x|MINID_ID|MINID_=_ID|LIMIT_0|MAXLEN_~_9_LIMIT_-1|foo_1 LIMIT_2?'],
  xlen: ['KEY'],
  xrange: ['KEY -|ID|(ID +|ID|(ID count_COUNT?'],
  xrevrange: ['KEY +|ID|(ID -|ID|(ID count_COUNT?'],
  xdel: ['KEY ID ID?'],
  xsetid: ['KEY NEW|ID ENTRIESADDED_MORE|ENTRIESADDED_MORE|ENTRIESADDED_-1? MAXDELETEDID_ID?'],
  xread: [
    'count_COUNT? STREAMS KEY ID|$|+',
    'STREAMS KEY KEY ID ID|+',
    'NOACK|group_g_c|BLOCK_-1|BLOCK_x STREAMS KEY 0',
  ],
  xreadgroup: [
    'group GROUP CONSUMER count_COUNT? NOACK? STREAMS KEY >',
    'count 2 group GROUP CONSUMER STREAMS KEY >',
    'NOACK? group GROUP CONSUMER STREAMS KEY KEY >|0 >|ID',
    'group GROUP CONSUMER count_COUNT? STREAMS KEY 0|ID',
  ],
  xack: ['KEY GROUP ID ID? ID?'],
  xpending: ['KEY GROUP'],
  xclaim: [
    'KEY GROUP CONSUMER 0|0|99999999|x ID ID? FORCE? JUSTID? RETRYCOUNT_COUNT|RETRYCOUNT_9223372036854770000?',
    'KEY GROUP CONSUMER 0 ID IDLE_999999999|TIME_5|TIME_-5|IDLE_x|LASTID_ID|foo',
  ],
  xautoclaim: ['KEY GROUP CONSUMER 0|0|99999999 0|-|ID|(ID count_COUNT? JUSTID?'],
  xgroup: [
    'CREATE KEY GROUP 0|$|ID MKSTREAM? ENTRIESREAD_NONE?',
    'create KEY GROUP 0 MKSTREAM',
    'SETID KEY GROUP 0|$|ID ENTRIESREAD_NONE|MKSTREAM?',
    'CREATECONSUMER|DELCONSUMER KEY GROUP CONSUMER',
    'DESTROY|CREATECONSUMER KEY GROUP',
  ],
  xinfo: ['GROUPS KEY'],
};

/** Their replies have times in them. */
export const TIMED_FORMS = {
  xpending: ['KEY GROUP IDLE_99999999? -|ID|(ID +|ID COUNT CONSUMER?'],
  xinfo: ['STREAM KEY', 'STREAM KEY FULL|foo count_COUNT?', 'CONSUMERS KEY GROUP'],
};

/** What Redis 8 has and Valkey lacks, and commands that both answer alike. */
export const REDIS_8_FORMS = {
  xadd: ['KEY NEW f v', 'KEY NEW f v', 'KEY POLICY MAXLEN_9|MINID_ID? NEW f v'],
  xtrim: ['KEY MAXLEN_5|MINID_ID POLICY POLICY?'],
  xdelex: ['KEY POLICY? IDS 2|2|2|1|3|0 ID ID'],
  xackdel: ['KEY GROUP POLICY? IDS 2 ID ID POLICY?'],
  xreadgroup: ['group GROUP CONSUMER count 3 claim_99999999|claim_-1|claim_x? NOACK? STREAMS KEY >|>|>|0'],
  xgroup: ['CREATE|SETID KEY GROUP 0|$', 'DESTROY KEY GROUP'],
  xack: FORMS.xack,
  xpending: FORMS.xpending,
  xrange: ['KEY - +'],
};

/** The counts and lags of groups, which Valkey 9.1.0 has wrong after trimming and with too high a count. */
export const LAG_FORMS = {
  xadd: ['KEY NEW f v'],
  xtrim: ['KEY MAXLEN_0|MAXLEN_3|MINID_ID'],
  xdel: FORMS.xdel,
  xgroup: ['CREATE|SETID KEY GROUP $ ENTRIESREAD_COUNT?', 'CREATE|SETID KEY GROUP 0|ID ENTRIESREAD_NONE?'],
  xreadgroup: ['group GROUP CONSUMER count 1|2 STREAMS KEY >'],
  xinfo: FORMS.xinfo,
};

/** XNACK of Redis 8.8, and what meets the ids that it gives back. */
export const NACK_FORMS = {
  xadd: ['KEY NEW f v'],
  xgroup: ['CREATE|CREATE|SETID KEY GROUP 0', 'DELCONSUMER KEY GROUP CONSUMER'],
  xreadgroup: ['group GROUP CONSUMER count 3 STREAMS KEY >|>|0'],
  xnack: [
    'KEY GROUP silent|FAIL|FATAL IDS 2 ID ID FORCE? RETRYCOUNT_COUNT?',
    'KEY GROUP SILENT|FAIL|foo FORCE? IDS 1|1|2|0 ID foo|FORCE?',
  ],
  xclaim: ['KEY GROUP CONSUMER 0|99999999 ID JUSTID?'],
  xautoclaim: ['KEY GROUP CONSUMER 99999999 0|ID count 1 JUSTID?'],
  xack: ['KEY GROUP ID'],
  xpending: ['KEY GROUP', 'KEY GROUP IDLE_99999999? - + 20 CONSUMER?'],
};

/** Idempotent producers of Redis 8. Their replies have ids that follow the clock. */
export const PRODUCER_FORMS = {
  xadd: [
    'KEY NOMKSTREAM? IDMP p|q|\0 1|2|3|4 MAXLEN_9? * f v',
    'KEY IDMPAUTO p|q * f_1|g_2 f_1|g_2?',
    'KEY IDMP_p_1|IDMPAUTO_p IDMP_p|IDMPAUTO_q|LIMIT_1? 1-1|1-*|* f',
  ],
  xcfgset: [
    'KEY IDMP-MAXSIZE_2|idmp-maxsize_3|IDMP-DURATION_900|IDMP-DURATION_0|IDMP-MAXSIZE_x|foo IDMP-MAXSIZE_2?',
  ],
  xidmprecord: ['KEY p 1 1-1|x'],
  xlen: FORMS.xlen,
};

/** Errors repeat a key, and Piazza's are texts: they would not have bytes that are no UTF-8. */
const readable = (key: Buffer): string => (key.includes(0xff) ? 'none' : key.toString('latin1'));

/** `anyKey`: one that may hold anything. It is only read, or the stream would be in the way of other commands. */
export function streamMakers(
  { pick, chance }: Draw,
  anyKey: () => Buffer,
  forms: Readonly<Record<string, readonly string[]>> = FORMS,
): Makers {
  const oneOf = (text: string): string => pick(text.split(' '));
  let top = 10;
  const idOf = (number: number): string => `${Math.floor(number / 3)}${chance(85) ? `-${number % 3}` : ''}`;
  const variables: Readonly<Record<string, (name: string) => string>> = {
    KEY: (name) => (chance(10) && !/^x(add|group)/.test(name) ? readable(anyKey()) : oneOf('x1 x1 x1 x2')),
    NEW: () => idOf((top += 1)).replace(/-.*/, (sequence) => (chance(80) ? sequence : '-*')),
    ID: () => (chance(8) ? oneOf(ODD_IDS) : idOf(Math.max(0, top - Number(oneOf('0 0 1 2 3 4 5 6 8 12'))))),
    GROUP: () => oneOf('g g g g\0h streams'),
    CONSUMER: () => oneOf('ann ann bob \0 streams'),
    COUNT: () => oneOf('1 2 2 3 100 0 -1 x'),
    NONE: () => oneOf('0 0 0 -1 -2 x'),
    MORE: () => `${500 + 2 * top}`,
    POLICY: () => oneOf('KEEPREF delref DELREF ACKED ACKED'),
  };
  const argsOf = (name: string, form: string): Args => {
    const chosen = form.split(' ').flatMap((arg) => {
      return arg.endsWith('?') && chance(60) ? [] : pick(arg.replace('?', '').split('|')).split('_');
    });
    const valueOf = (arg: string): string => variables[arg]?.(name) ?? arg;
    return chosen.map((arg) => Buffer.from(arg.replace(/[A-Z]+$/, valueOf), 'latin1'));
  };
  return Object.fromEntries(
    Object.entries(forms).map(([name, all]) => [name, () => argsOf(name, pick(all))]),
  );
}
