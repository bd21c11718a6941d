/** The dialog that creates a key of any type, with its value or its first element. */
import { useState } from 'preact/hooks';

import { useAction } from '../../io/requests.ts';
import { Dialog, ErrorMessage } from '../../parts/widgets.tsx';
import { apply } from '../io/elements.ts';
import { DOCUMENT, STRING, typeNameOf } from '../io/keyspace.ts';
import { KINDS } from '../kinds.ts';
import { secondsIn } from '../typed-numbers.ts';
import { type Draft, valuesOf } from '../value-draft.ts';
import { BLANK, Field, Fields, PairButtons, Seconds } from './fields.tsx';

interface NewKeyProps {
  readonly database: number;
  readonly onAdded: (key: string) => void;
  readonly onClose: () => void;
}

export function NewKey({ database, onAdded, onClose }: NewKeyProps) {
  const [name, setName] = useState(BLANK);
  const [type, setType] = useState(STRING);
  const [typed, setTyped] = useState<readonly Draft[]>([]);
  const [seconds, setSeconds] = useState('');
  const { start, isRunning, error } = useAction();
  const kind = KINDS.get(type);
  const columns = kind?.columns ?? ['Value'];
  const drafts =
    kind?.hasPairs && typed.length > columns.length ? typed : columns.map((_, at) => typed[at] ?? BLANK);
  const save = async (): Promise<void> => {
    const [key = '', ...cells] = valuesOf([name, ...drafts]);
    const writes = kind?.add(key, cells, undefined).writes ?? [
      type === DOCUMENT ? ['JSON.SET', key, '$', ...cells] : ['SET', key, ...cells],
    ];
    await apply(
      { database, key },
      {
        checks: [{ command: ['EXISTS', key], is: '0', otherwise: 'This key already exists.' }],
        writes: seconds === '' ? writes : [...writes, ['EXPIRE', key, secondsIn(seconds)]],
      },
    );
    onAdded(key);
    onClose();
  };
  return (
    <Dialog
      class="wide"
      title={`New key in database ${database}`}
      onClose={onClose}
      onSubmit={() => start(save)}
    >
      <Field name="Name" draft={name} onChange={setName} />
      <div class="tools">
        <select aria-label="Type" onChange={({ currentTarget }) => setType(currentTarget.value)}>
          {[STRING, ...KINDS.keys(), DOCUMENT].map((one) => (
            <option key={one} value={one}>
              {typeNameOf(one)}
            </option>
          ))}
        </select>
        <Seconds value={seconds} onChange={setSeconds} />
      </div>
      <Fields names={columns} drafts={drafts} onChange={setTyped} />
      {kind?.hasPairs ? <PairButtons drafts={drafts} onChange={setTyped} /> : undefined}
      <ErrorMessage text={error} />
      <footer>
        <button type="button" onClick={onClose}>
          Cancel
        </button>
        <button class="main" disabled={name.text === '' || isRunning}>
          Save
        </button>
      </footer>
    </Dialog>
  );
}
