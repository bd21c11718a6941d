/** The worker of the laboratory's page: answers its questions, one after the other. */
import type { Question, Told } from '../../../src/dashboard/lab/messages.ts';
import { planOf } from '../plan.ts';
import { attempt } from '../trial.ts';
import { LabWorld } from './lab-world.ts';

/** After this time a reply is given, however far the world has got: nobody can be heard meanwhile. */
const REPLY_MS = 40;

let world: LabWorld | undefined;

function answer(question: Question): Told {
  const began = performance.now();
  const isLate = (): boolean => performance.now() - began >= REPLY_MS;
  switch (question.kind) {
    case 'open':
      world = new LabWorld(question.setup, question.deeds);
      return world.run({ kind: 'run', to: 0 }, isLate);
    case 'do':
      world?.do(question.deed);
      return world?.run({ kind: 'run', to: question.deed.at }, isLate) ?? NOTHING;
    case 'run':
      return world?.run(question, isLate) ?? NOTHING;
    case 'story':
      return { ...NOTHING, story: attempt(planOf(question.seed)).story };
  }
}

const NOTHING: Told = { at: 0, moments: [], truth: {}, faults: [], isOver: true };

/** The worker's side of a browser's worker. */
interface Door {
  onmessage: (event: { readonly data: Question }) => void;
  postMessage(told: Told): void;
}

const door = globalThis as unknown as Door; // This file runs nowhere else.
door.onmessage = ({ data }) => door.postMessage(answer(data));
