/** Directives of Redis whose meaning depends on others, as those that say the same to Piazza. */
import type { Complaint, Directive } from './directives.ts';

type Directives = readonly (Directive | Complaint)[];

/** The default of a ring. */
const PARTITIONS = '256';

export function withEquivalents(directives: Directives): Directives {
  const last = (...names: readonly string[]): Directive | undefined =>
    directives.filter((one) => typeof one !== 'string').findLast(({ name }) => names.includes(name));
  const isSo = (one: Directive | undefined, value: string): one is Directive =>
    one?.args.join(' ').toLowerCase() === value;
  const cluster = last('cluster-enabled');
  const bind = last('bind');
  const socket = last('unixsocket');
  // Without an address, there is only the socket.
  const isUnbound = isSo(bind, '') && bind.args.length === 1 && socket !== undefined && !isSo(socket, '');
  const dropped = isUnbound ? ['bind', 'port', 'tls-port'] : [];
  return [
    // As the first line of a file, it yields to any other number.
    ...(isSo(cluster, 'yes') ? [inPlaceOf(cluster, 'partitions', PARTITIONS)] : []),
    ...directives.filter((one) => typeof one === 'string' || !dropped.includes(one.name)),
    ...(isUnbound ? [inPlaceOf(bind, 'port', '0')] : []),
  ];
}

const inPlaceOf = ({ line = 'the command line' }: Directive, name: string, value: string): Directive => ({
  name,
  args: [Buffer.from(value)],
  line,
});
