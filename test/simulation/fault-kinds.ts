/** Which faults there are, and how a story names them. `faults.ts` brings them about. */
import { isOfServers, isOfTwo, type ServerFaultKind } from './server-faults.ts';
import { COORDINATION_WORDS, SLAVE_WORDS, wordOf } from './traps.ts';

export type FaultKind =
  | 'crash'
  | 'crash-two'
  | 'crash-all'
  | 'crash-coordination'
  | 'crash-behind'
  | 'crash-coordination-behind'
  | 'lone-return'
  | 'pause'
  | 'pause-coordination'
  | 'sleep'
  | 'nap'
  | 'hang'
  | 'busy'
  | 'stall'
  | 'starve'
  | 'cut'
  | 'cut-one-way'
  | 'cut-off'
  | 'break-link'
  | 'slow-link'
  | 'break-control'
  | 'slow-control'
  | 'storm'
  | 'rush'
  | 'slow-disk'
  | 'slow-metadata-log'
  | 'stalled-tables'
  | 'full-disk'
  | 'full-at-flush'
  | 'veto'
  | 'failing-disk'
  | 'wipe'
  | 'lose-metadata-log'
  | 'lose-coordination'
  | ServerFaultKind
  | 'old-copy'
  | 'old-copy-alone'
  | 'flipped-byte'
  | 'wall-jump'
  | 'wall-slip'
  | 'forfeit'
  | 'join'
  | 'drain'
  | 'step-down'
  | 'stranger'
  | 'repeat';

export interface Fault {
  readonly at: number;
  readonly kind: FaultKind;
  /** Of the slaves by number, beginning with 1; those that do not exist are others. */
  readonly slave: number;
  /** Another one, or which message it is about. */
  readonly other: number;
  readonly ms: number;
}

/** Who gets the processor only now and then: one of them, or all, as on one machine that is busy. */
export const STARVING = ['slave', 'slave', 'slave', 'coordination', 'all'] as const;

/** What the number of a fault chooses from, where it is no slave's. */
export const CHOICES: Partial<Readonly<Record<FaultKind, readonly string[]>>> = {
  'crash-behind': SLAVE_WORDS,
  'crash-coordination-behind': COORDINATION_WORDS,
  starve: STARVING,
};

function choiceOf(kind: FaultKind, number: number): string {
  const choices = CHOICES[kind];
  return choices === undefined ? '' : ` "${wordOf(choices, number)}"`;
}

export const textOf = ({ kind, slave, other, ms }: Fault): string => {
  if (isOfServers(kind)) return `${kind} ${slave}${isOfTwo(other) ? ' and the next' : ''} for ${ms} ms`;
  const isAboutTwo =
    kind === 'cut' ||
    kind === 'cut-one-way' ||
    kind === 'break-link' ||
    kind === 'slow-link' ||
    kind === 'stranger' ||
    kind === 'crash-two';
  return `${kind}${choiceOf(kind, other)} s${slave}${isAboutTwo ? ` s${other}` : ''} for ${ms} ms`;
};
