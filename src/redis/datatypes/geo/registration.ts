/** Registers geospatial indexes, which are stored as sorted sets (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { geoCommands } from './commands.ts';

export const geoIndexes: DataType = {
  commands: geoCommands,
  events: { letter: 'z', names: /^geo[^.]*$/ },
};
