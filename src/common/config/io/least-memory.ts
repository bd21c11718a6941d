/** Refuses to start a server with so little memory that the kernel would kill it under load. */
import { systemMemoryBytes } from '../../io/resources.ts';
import { bytesText } from '../../text/amounts.ts';
import { endWith } from './command-line.ts';

const MIB = 2 ** 20;

/** An idle server takes more than half of this. */
const BYTES_MIN = {
  'piazza-server': 192 * MIB,
  'slave-server': 128 * MIB,
  'coordination-server': 128 * MIB,
};

type ServerName = keyof typeof BYTES_MIN;

/** A container's limit of 200M is 190.7 MiB, which is still well above the peak of `piazza-server`. */
const SERVER_SLACK_BYTES = 2 * MIB;

/** What a coordination server needs beside the slaves of `--with-slaves`, which do not all peak at once. */
const BESIDE_SLAVES_BYTES = 64 * MIB;

interface MemoryOptions {
  readonly memoryLimitBytes: number;
  readonly withSlaves?: number;
}

export function memoryComplaint(
  program: ServerName,
  { memoryLimitBytes, withSlaves = 0 }: MemoryOptions,
  systemBytes: number,
): string | undefined {
  const ownBytes = BYTES_MIN[program];
  const slackBytes = program === 'piazza-server' ? SERVER_SLACK_BYTES : 0;
  if (memoryLimitBytes > 0 && memoryLimitBytes + slackBytes < ownBytes)
    return `--memory-limit is ${bytesText(memoryLimitBytes)}, and this server needs at least ${bytesText(ownBytes)}`;
  const bytes = withSlaves > 0 ? withSlaves * BYTES_MIN['slave-server'] + BESIDE_SLAVES_BYTES : ownBytes;
  if (systemBytes + slackBytes >= bytes) return undefined;
  const who = withSlaves > 0 ? `this server needs, with --with-slaves ${withSlaves},` : 'this server needs';
  return `the machine or container has ${bytesText(systemBytes)} of memory, and ${who} at least ${bytesText(bytes)}`;
}

export function refuseLittleMemory(program: ServerName, options: MemoryOptions): void {
  const complaint = memoryComplaint(program, options, systemMemoryBytes);
  if (complaint !== undefined) endWith(program, { kind: 'complaints', complaints: [complaint] });
}
