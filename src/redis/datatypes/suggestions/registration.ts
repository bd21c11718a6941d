/**
 * Registers dictionaries of suggestions (`../data-type.ts`). Redis has them in its search module, but they are ordinary
 * keys, which no index knows.
 */
import type { DataType } from '../data-type.ts';
import { suggestionCommands } from './commands.ts';
import { suggestionsType } from './type.ts';

const metadata = `
ft._sugrestore -5 suggestion 0.5.0 write denyoom module @write @search 1=RW,update
ft.sugadd -4 suggestion 1.0.0 write denyoom module @write @search 1=RW,update
ft.sugdel 3 suggestion 1.0.0 write module @write @search 1=RW,delete
ft.sugget -3 suggestion 1.0.0 readonly module @read @search 1=RO,access
ft.suglen 2 suggestion 1.0.0 readonly module @read @search 1=RO,access
`;

export const suggestions: DataType<'trietype0'> = {
  descriptor: suggestionsType,
  commands: suggestionCommands,
  metadata,
  events: { letter: 'd', names: /^ft\.sug/ },
};
