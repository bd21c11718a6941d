/** The setting of every server that runs scripts, or starts slaves that do. */
import type { Settings } from './setting.ts';

export const translationSettings = {
  translateScripts: {
    kind: 'choice',
    option: 'translate-scripts',
    group: 'Advanced',
    choices: ['no', 'yes'],
    preset: 'yes',
    what: 'whether slaves translate scripts and functions that run often to JavaScript',
    why: 'That is faster. Replies and limits are the same either way.',
  },
} as const satisfies Settings;
