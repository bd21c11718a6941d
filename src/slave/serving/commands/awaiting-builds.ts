/**
 * Keeps a transaction from running while a search index that it needs is being built (protocol, Q12). It would finish
 * the build itself, while all other clients wait.
 */
import { noteProgress } from '../../../common/progress.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import type { Write } from '../../../redis/keyspace/write-set.ts';
import { IS_BUILDING, isStepped, interimReply, notingWait } from '../../../redis/search/steps.ts';
import type { Queued } from '../../../redis/frontend/transactions/transaction.ts';

const ALIASING = ['ft.aliasadd', 'ft._aliasaddifnx', 'ft.aliasupdate'];

const QUESTION = Buffer.from(IS_BUILDING);

/**
 * After FT.ALTER, the queries are parsed beforehand to see whether the former index can answer them. A transaction with
 * more bytes of queries than this waits for the build instead.
 */
const PARSED_BYTES_MAX = 128 << 10;

/** The index whose contents a search command needs, or which it lets later commands reach by an alias. */
function indexNeededBy({ spec, args: [, first, second = EMPTY] }: Queued): Buffer | undefined {
  const { name } = spec;
  if (ALIASING.includes(name)) return second;
  const keepsDocuments =
    (name === 'ft.dropindex' && !isKeyword(second, 'dd')) ||
    (name === 'ft.drop' && second.length > 0 && !isKeyword(second, 'dd'));
  return isStepped(spec) && name !== 'ft.cursor' && !keepsDocuments ? first : undefined;
}

/** The transaction, or an interim reply, on which the client's server sends it again. */
export const awaitingBuilds =
  (commands: readonly Queued[], transaction: Write): Write =>
  (args, writeSet) => {
    let bytes = 0;
    const isBuilding = (command: Queued): boolean => {
      noteProgress();
      const name = command.spec.group === 'search' ? indexNeededBy(command) : undefined;
      if (name === undefined) return false;
      for (const { length } of command.args) bytes += length;
      return writeSet.search([QUESTION, name, ...(bytes > PARSED_BYTES_MAX ? [] : command.args)]) === 1;
    };
    return writeSet.holdsAll === true && commands.some(isBuilding)
      ? notingWait(writeSet, interimReply('wait'))
      : transaction(args, writeSet);
  };
