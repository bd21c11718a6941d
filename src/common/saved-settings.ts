/** The settings of Redis that CONFIG REWRITE has saved in the metadata log, since a ring's servers have no `redis.conf`. */
import { list, record, text, type TypeOf } from './wire/shape.ts';

/** Both exceed what CONFIG SET knows and accepts. */
const SETTINGS_MAX = 1_024;
const TEXT_MAX = 16_384;

export const savedSettings = list(record({ name: text(TEXT_MAX), value: text(TEXT_MAX) }), SETTINGS_MAX);

export type SavedSettings = TypeOf<typeof savedSettings>;
