/** What a trial does next: it lets the world go on until then, or until it is over. */
export interface Leg {
  readonly until: number;
  readonly isOver?: () => boolean;
}
