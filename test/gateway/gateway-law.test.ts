/**
 * The gateway's law, against slaves that refuse when they like, links that break, owners that change and time that
 * passes: every command has one reply; what each client sent to one partition takes effect in its order; a write
 * takes effect at most once, exactly once if it was answered well, and never if it was refused; and no reply is lost,
 * though partitions forget those that the gateway says it has. Slaves know every script that a command names. Where followers may
 * answer reads, which lag as they like, what a client reads in a partition still never goes back, and holds what it wrote.
 */
import fc from 'fast-check';

import { type Event, event, eventAtCopies, LINKS } from '../support/fakes/gateway-events.ts';
import { Model } from './gateway-model.ts';

function live(readFrom: 'owner' | 'any', events: readonly Event[]): void {
  const model = new Model(readFrom);
  for (const name of LINKS) model.reopen(name);
  for (const next of events) model.happen(next);
  model.settle();
  model.check();
}

describe('gateway, by law', () => {
  it('answers once, keeps each client in order, and does no write twice', () => {
    fc.assert(
      fc.property(fc.array(event, { maxLength: 120, size: 'max' }), (events) => {
        live('owner', events);
      }),
    );
  });

  it('shows no client anything older than before, or than its own writes, whoever answers', () => {
    fc.assert(
      fc.property(fc.array(eventAtCopies, { maxLength: 150, size: 'max' }), (events) => {
        live('any', events);
      }),
    );
  });
});
