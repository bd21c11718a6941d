/** The confirmation dialog for draining or forgetting a slave. It explains the consequences. */
import { useEffect, useRef, useState } from 'preact/hooks';

import { counted } from '../../common/text/amounts.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { runOne } from '../io/commands.ts';
import { heldOf, type Scene } from '../scene.ts';
import { grouped } from '../state-text.ts';

export interface AdminAction {
  readonly kind: 'drain' | 'forget';
  readonly slave: string;
  /** The slave's name as the page shows it. */
  readonly name: string;
}

export interface OrderDialogProps {
  readonly order: AdminAction;
  readonly scene: Scene;
  readonly onClose: () => void;
}

export function OrderDialog({ order: { kind, slave, name }, scene, onClose }: OrderDialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [typed, type] = useState('');
  const [refusal, refuse] = useState<string>();
  const [isSent, setSent] = useState(false);
  useEffect(() => dialog.current?.showModal(), []);
  const isForgetting = kind === 'forget';
  const give = async (event: Event): Promise<void> => {
    event.preventDefault();
    setSent(true);
    try {
      await runOne(['PIAZZA', kind.toUpperCase(), slave]);
      dialog.current?.close();
    } catch (error) {
      refuse(messageOf(error));
      setSent(false);
    }
  };
  return (
    <dialog ref={dialog} aria-labelledby="order" onClose={onClose}>
      <form onSubmit={(event) => void give(event)}>
        <h2 id="order">{isForgetting ? `Forget ${name}?` : `Drain ${name}?`}</h2>
        <p>{isForgetting ? forgetText(name) : drainText(scene, slave)}</p>
        {isForgetting ? (
          <label>
            Type its name to confirm:{' '}
            <input
              value={typed}
              autoComplete="off"
              onInput={({ currentTarget }) => type(currentTarget.value)}
            />
          </label>
        ) : undefined}
        {refusal === undefined ? undefined : <p class="refusal">{refusal}</p>}
        <footer>
          <button type="button" onClick={() => dialog.current?.close()}>
            Cancel
          </button>
          <button class="main" disabled={isSent || (isForgetting && typed !== name)}>
            {isForgetting ? 'Forget' : 'Drain'}
          </button>
        </footer>
      </form>
    </dialog>
  );
}

const forgetText = (slave: string): string =>
  `${slave} is dead. If it will not return, it can be removed from the list. The cluster refuses if this would lose keys.`;

export function drainText(scene: Scene, slave: string): string {
  const { slaves, settings } = scene;
  const held = heldOf(scene).get(slave);
  const keys = slaves.find(({ id }) => id === slave);
  const partitions = (held?.own ?? 0) + (held?.copies ?? 0);
  const all = (keys?.ownKeys ?? 0) + (keys?.previousKeys ?? 0);
  const left = slaves.filter(({ id, state }) => id !== slave && state === 'alive').length;
  const isRing = settings.partitions > 1;
  const kind = isRing ? 'slave' : 'machine';
  const remain = counted(left, `${kind} remains`, `${kind}s remain`);
  const what = isRing ? counted(partitions, 'partition', 'partitions') : 'its data';
  const isEnough = left >= Math.max(1, settings.replicas);
  return (
    `It hands over ${what} (${grouped(all)} keys), leaves the cluster and stops. ${remain}` +
    (isEnough ? '.' : `, too few for ${settings.replicas} replicas of each key.`)
  );
}
