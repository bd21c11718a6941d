/** A `Model` with search. Its indexes follow its map as a slave's follow a table, and every command runs at once. */
import { databaseOf, keyBytes } from '../../../src/common/ids.ts';
import { nowhere } from '../../../src/redis/commands/empty-view.ts';
import { NO_TIME } from '../../../src/redis/keyspace/time.ts';
import { isSchemaKey, nameIn } from '../../../src/redis/search/catalog.ts';
import { runSearchCommand } from '../../../src/redis/search/commands/commands.ts';
import { SearchState } from '../../../src/redis/search/commands/search-state.ts';
import { IndexManager } from '../../../src/redis/search/index/index-manager.ts';
import { Model } from '../datatypes/model.ts';

export function searchModel(bytesMax = Infinity): Model {
  const model = new Model();
  const entriesIn = (database: number) => [...model.entries].filter(([key]) => databaseOf(key) === database);
  const indexManager = new IndexManager({
    clock: () => 0,
    committed: { ...nowhere(NO_TIME), find: (key) => model.find(key) },
    scan: () => entriesIn(0),
    bytesMax,
    garbageMin: 1 << 18,
    onError(error) {
      throw error;
    },
  });
  const state = new SearchState({ clock: () => model.now, sliceSteps: Infinity });
  const host = { state, indexesFor: () => indexManager, isTentative: () => false };
  const evaluate = model.evaluate.bind(model);
  return Object.assign(model, {
    holdsAll: true,
    below: () => ({ entriesIn }),
    search: (args, writeSet) => runSearchCommand(args, writeSet, host),
    evaluate(...call) {
      const reply = evaluate(...call);
      for (const { key, value, isCollection = false } of model.effects)
        if (isSchemaKey(key)) indexManager.define(nameIn(key), value);
        else if (databaseOf(key) === 0) indexManager.mark(keyBytes(key), 0, key.length, isCollection);
      return reply;
    },
  });
}
