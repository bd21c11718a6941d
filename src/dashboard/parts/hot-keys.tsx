/** The keys that take the most time and bytes at all servers, with buttons to start and stop the tracking. */
import type { Command } from '../../common/message/console.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { type HotKey, hotKeysIn, type HotKeysSummary } from '../hot-keys.ts';
import { runOne } from '../io/commands.ts';
import { useAction } from '../io/requests.ts';
import { findServers, useReplies } from '../io/servers.ts';
import { shown } from '../keys.ts';
import type { Scene } from '../scene.ts';
import { grouped, seconds, serverText } from '../state-text.ts';
import { ReportPage, Table } from './report-page.tsx';
import { ErrorMessage } from './widgets.tsx';

/** Tracking slows a server down, so the page's own ends by itself. */
const START = 'HOTKEYS START METRICS 2 CPU NET COUNT 64 DURATION 60'.split(' ');
const SHOWN = 20;

interface HotKeysProps {
  readonly scene: Scene;
  /** Whether the cluster acts as a single Redis, so that any one server's HOTKEYS covers all. */
  readonly isOneList: boolean;
}

/** Rejects with the servers' errors, once all have answered. */
async function runEverywhere(command: Command, isOneList: boolean): Promise<void> {
  if (isOneList) return runOne(command).then(() => undefined);
  const errors = await Promise.all(
    (await findServers()).map((server) =>
      runOne(command, { server: server.address }).then(
        () => [],
        (thrown: unknown) => [`${serverText(server)}: ${messageOf(thrown)}`],
      ),
    ),
  );
  if (errors.flat().length > 0) throw new Error(errors.flat().join('; '));
}

function stateOf({ results, active, tookMs }: HotKeysSummary): string {
  if (results === 0) return 'nothing tracked';
  return active > 0 ? `tracking for ${seconds(tookMs)}` : `${seconds(tookMs)} tracked`;
}

const msText = (micros: number): string =>
  `${micros < 1e5 ? (micros / 1e3).toFixed(2) : grouped(Math.round(micros / 1e3))} ms`;

export function HotKeys({ scene, isOneList }: HotKeysProps) {
  const replies = useReplies(['HOTKEYS', 'GET'], (reply) => hotKeysIn([reply]).active > 0);
  const { start, isRunning, error } = useAction();
  const summary = hotKeysIn(replies.replies.slice(0, isOneList ? 1 : Infinity).map(({ reply }) => reply));
  const [label, command] = summary.active > 0 ? ['Stop', ['HOTKEYS', 'STOP']] : ['Track for a minute', START];
  const send = (): void => start(() => runEverywhere(command, isOneList).finally(replies.reload));
  const tools = replies.replies.length > 0 && (
    <button disabled={isRunning} onClick={send}>
      {label}
    </button>
  );
  return (
    <ReportPage title="Hot keys" found={stateOf(summary)} replies={replies} tools={tools}>
      <ErrorMessage text={error} />
      <Ranking name="Time" keys={summary.byTime} textOf={msText} scene={scene} />
      <Ranking name="Traffic" keys={summary.byBytes} textOf={bytesText} scene={scene} />
      <p class="soft">
        The time counts from the arrival of a command to its reply. Equal names in several databases count as
        one key.
        {(scene.settings.together?.databases.length ?? 0) > 0 && ' Partitions are those of database 0.'}
      </p>
    </ReportPage>
  );
}

interface RankingProps extends Pick<HotKeysProps, 'scene'> {
  readonly name: string;
  readonly keys: readonly HotKey[];
  readonly textOf: (amount: number) => string;
}

function Ranking({ name, keys, textOf, scene }: RankingProps) {
  const isRing = scene.settings.partitions > 1;
  if (keys.length === 0) return undefined;
  return (
    <Table
      class="ranking"
      label={`Keys by ${name.toLowerCase()}`}
      headings={['Key', name, 'Share', ...(isRing ? ['Partition', 'Owner'] : [])]}
    >
      {keys.slice(0, SHOWN).map(({ key, amount, share }) => (
        <tr key={key}>
          <td class="key wide">
            <bdi>{shown(key)}</bdi>
          </td>
          <td>
            <b>{textOf(amount)}</b>
          </td>
          <td>{(100 * share).toFixed(1)}%</td>
          {isRing && <Place scene={scene} partition={partitionOfKey(key, scene.settings)} />}
        </tr>
      ))}
    </Table>
  );
}

const Place = ({ scene, partition }: { readonly scene: Scene; readonly partition: number }) => (
  <>
    <td>{partition}</td>
    <td>{scene.rows[partition]?.members[0] ?? '–'}</td>
  </>
);
