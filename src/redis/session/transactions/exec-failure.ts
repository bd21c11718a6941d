/** Ends a transaction whose EXEC is refused before it runs. */
import type { Failure } from '../../../common/reply.ts';
import type { Client } from '../role.ts';

export function failExec({ connection, transaction }: Client, failure: Failure): void {
  connection.keptBytes -= transaction.weight;
  transaction.discard();
  connection.reply(failure);
}
