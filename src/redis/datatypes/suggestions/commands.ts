/** The command table rows for suggestions, which follow RediSearch 8.8. */
import { read, type Row, write } from '../row.ts';
import { get, length } from './reading.ts';
import { add, remove, restore } from './writing.ts';

export const suggestionCommands: readonly Row[] = [
  write('ft.sugadd', add, 'Add a suggestion to a dictionary, or change its score', { event: 'ft.sugadd' }),
  write('ft.sugdel', remove, 'Remove a suggestion from a dictionary', { event: 'ft.sugdel' }),
  read('ft.sugget', get, 'Get the best suggestions that begin with a prefix', { shaped: true }),
  read('ft.suglen', length, 'Count the suggestions of a dictionary'),
  write('ft._sugrestore', restore, 'Add several suggestions to a dictionary', {
    event: 'restore',
    remark: 'only in Piazza, for restores of large dictionaries of suggestions',
  }),
];
