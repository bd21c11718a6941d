/** The laboratory's picture of each slave's tables `own` and `previous`, and of what `replicate()` does to them. */
import { hueOf, type Theme } from '../../hues.ts';
import { heldOf, type Scene } from '../../scene.ts';
import { rangesOf, stepsText, type TableName } from '../tables.ts';

interface TablesProps {
  readonly scene: Scene;
  /** The scene whose owners give the ranges their names and colours. */
  readonly before: Scene | undefined;
  readonly theme: Theme;
}

const TABLES: readonly TableName[] = ['own', 'previous', 'copying'];

export function Tables(props: TablesProps) {
  const { scene } = props;
  const most = Math.max(1, ...[...heldOf(scene).values()].flatMap(({ own, copies }) => [own, copies]));
  return (
    <section class="own-and-previous" aria-label="Tables">
      <h2>
        Tables <small>partitions, by their earlier owner</small>
      </h2>
      <p>
        <code>replicate()</code> {stepsText(scene)}.
      </p>
      <ul>
        {scene.slaves.map(({ id, state }) => (
          <li key={id} class={state} aria-label={`Tables of ${id}`}>
            <b>{id}</b>
            <dl>
              {TABLES.map((table) => (
                <Table key={table} {...props} slave={id} table={table} most={most} />
              ))}
            </dl>
          </li>
        ))}
      </ul>
    </section>
  );
}

interface TableProps extends TablesProps {
  readonly slave: string;
  readonly table: TableName;
  /** The most partitions in any table. */
  readonly most: number;
}

function Table({ scene, before, theme, slave, table, most }: TableProps) {
  const ranges = rangesOf({ slave, table }, scene, before);
  return (
    <>
      <dt>{table === 'copying' && ranges.length === 0 ? '' : table}</dt>
      <dd class={table}>
        {ranges.map(({ origin, partitions }) => (
          <span
            key={origin}
            style={{
              flexGrow: partitions,
              maxWidth: `${(100 * partitions) / most}%`,
              '--hue': hueOf(scene, theme, origin),
            }}
          >
            {origin}: {partitions}
          </span>
        ))}
      </dd>
    </>
  );
}
