/** The cluster's current status, and the diagnosis that is derived from it. */
import { useMemo, useRef } from 'preact/hooks';

import { diagnose, type Diagnosis } from '../../status/diagnosis/diagnosis.ts';
import type { Status } from '../../common/message/admin.ts';
import { countsOf } from '../scene.ts';
import { timeOfDay } from './clock.ts';
import type { LiveUpdates } from './live.ts';
import { useStatus } from './status.ts';

export interface Present {
  /** The current status, or undefined while the server does not answer. */
  readonly status: Status | undefined;
  /** The last status received, which may be stale. Use it only to look up names, not for states or figures. */
  readonly lastStatus: Status | undefined;
  readonly diagnosis: Diagnosis;
}

const UNKNOWN = {
  condition: 'unknown',
  effect: 'the state of the cluster is not known',
  tone: 'unknown',
} as const;

export function usePresent(live: LiveUpdates): Present {
  const { sceneHistory, trouble } = live;
  const scene = sceneHistory.latest;
  const counts = useMemo(() => scene && countsOf(scene), [scene]);
  const isOpen = counts && counts.unavailable + counts.readOnly === 0;
  const reply = useStatus([scene?.head.state, isOpen, trouble]);
  const status = trouble === undefined ? reply : undefined;
  const last = useRef<Status>(undefined);
  last.current = status ?? last.current;
  const diagnosis = useMemo(() => diagnosisOf(status, live), [status, trouble]);
  return { status, lastStatus: last.current, diagnosis };
}

function diagnosisOf(status: Status | undefined, live: LiveUpdates): Diagnosis {
  const { sceneHistory, trouble } = live;
  if (status !== undefined) {
    const events = sceneHistory.eventsUntil(Infinity).toReversed();
    const minuteOf = (at: number): string => timeOfDay(at).slice(0, 'hh:mm'.length);
    return diagnose({ status, events, now: live.now(), timeOfDay: minuteOf });
  }
  if (trouble === undefined) return { headline: UNKNOWN, findings: [] };
  const text = `${trouble} This picture is from ${timeOfDay(sceneHistory.heardAt)}`;
  const advice = 'check that server, or open the dashboard of another one';
  return { headline: UNKNOWN, findings: [{ level: 'error', check: 'reports', text, advice }] };
}
