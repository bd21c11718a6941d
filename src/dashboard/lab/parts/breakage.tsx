/**
 * The laboratory's list of slaves, with buttons that inject faults. It shows each real state beside what the cluster
 * believes.
 */
import type { PictureSlave } from '../../../status/picture.ts';
import { hueOf, type Theme } from '../../hues.ts';
import type { Scene } from '../../scene.ts';
import type { Lab } from '../io/lab.ts';
import { COORDINATION } from '../messages.ts';

export interface BreakageProps {
  readonly lab: Lab;
  readonly scene: Scene;
  readonly theme: Theme;
  readonly chosen: string | undefined;
  readonly onChoose: (slave: string | undefined) => void;
}

const MORE = [
  ['slow-disk', 'Slow disk'],
  ['cut', 'Cut from the next slave'],
  ['slow-link', 'Slow network to the next slave'],
  ['hang', 'Main loop hangs'],
  ['full-disk', 'Disk is full'],
  ['failing-disk', 'Disk fails'],
  ['sleep', 'Machine is suspended'],
] as const;

export function Breakage({ lab, scene, theme, chosen, onChoose }: BreakageProps) {
  const isPast = lab.at < lab.reached;
  const strike = (kind: string, slave: number): void => {
    // Clears the highlight so that the whole ring is visible, although the pointer is still on the button.
    onChoose(undefined);
    void lab.do(kind, slave);
  };
  const server = isPast ? undefined : lab.told?.truth[COORDINATION];
  return (
    <section class="breakage">
      <h2>Break something</h2>
      <ul>
        {scene.slaves.map((slave) => {
          const number = Number(slave.id.slice(1));
          const truth = isPast ? undefined : lab.told?.truth[slave.id];
          const isDead = slave.state === 'dead';
          const hue = hueOf(scene, theme, slave.id);
          return (
            <li
              key={slave.id}
              class={`${slave.state} ${chosen === slave.id ? 'chosen' : ''}`}
              onMouseEnter={() => onChoose(slave.id)}
              onMouseLeave={() => onChoose(undefined)}
            >
              <i class="dot" style={isDead ? {} : { background: hue, borderColor: hue }} />
              <b>{slave.id}</b>
              <em>{beliefText(slave, truth)}</em>
              {truth === 'down' ? (
                <button onClick={() => strike('start', number)}>Start</button>
              ) : (
                <>
                  <button onClick={() => strike('crash', number)}>Kill</button>
                  <button onClick={() => strike('pause', number)}>Pause</button>
                  <button onClick={() => strike('cut-off', number)}>Cut off</button>
                  <select
                    aria-label={`More for ${slave.id}`}
                    value=""
                    onChange={({ currentTarget }) => {
                      strike(currentTarget.value, number);
                      currentTarget.value = '';
                    }}
                  >
                    <option value="">…</option>
                    {MORE.map(([kind, name]) => (
                      <option key={kind} value={kind}>
                        {name}
                      </option>
                    ))}
                  </select>
                </>
              )}
            </li>
          );
        })}
        <li class={server === 'up' || server === undefined ? '' : 'dead'}>
          <b>Coordination server</b>
          <em>{server === undefined || server === 'up' ? '' : server}</em>
          <button disabled={server === 'down'} onClick={() => strike('crash-coordination', 0)}>
            Kill for 4 s
          </button>
        </li>
      </ul>
    </section>
  );
}

/** Describes a slave's real state together with the coordination server's view of it, since the two may differ. */
function beliefText({ state }: PictureSlave, truth: string | undefined): string {
  const believed = state === 'alive' ? '' : state;
  if (truth === undefined || truth === 'up') return believed;
  if (truth === 'down' && state === 'dead') return 'dead';
  return believed === '' ? `${truth}, not noticed yet` : `${truth}, declared ${state}`;
}
