/** Small pictures of clusters for the tests of the dashboard. */
import type { ClusterEvent } from '../../src/common/message/admin.ts';
import type { PictureUpdate, ClusterSnapshot, PictureSlave } from '../../src/status/picture.ts';
import { type Scene, sceneOf } from '../../src/dashboard/scene.ts';

export const slave = (id: string, state = 'alive'): PictureSlave => ({
  id,
  state,
  address: `${id}:7000`,
  pid: 1,
  ownKeys: 10,
  previousKeys: 5,
});

interface Parts {
  readonly slaves?: readonly PictureSlave[];
  readonly rows?: readonly string[];
  readonly replicas?: number;
  readonly state?: ClusterSnapshot['head']['state'];
}

/** Three slaves that hold four partitions twice. */
export function pictureWith(parts: Parts = {}, at = 1_000): ClusterSnapshot {
  const { slaves = [slave('s1'), slave('s2'), slave('s3')], replicas = 2, state = 'healthy' } = parts;
  const { rows = ['0 s1,s2', '0 s1,s3', '0 s2,s3', '0 s3,s1'] } = parts;
  return {
    at,
    settings: {
      partitions: rows.length,
      replicas,
      replication: 'successor',
      heartbeatMs: 200,
      failureTimeoutMs: 600,
      leaseMs: 500,
      databases: 16,
      scriptErrors: 'undo',
    },
    head: { epoch: 1, state, isStarting: false, copiedBytes: 0, bytesPerSecond: 0 },
    slaves,
    rows,
    events: [],
  };
}

export const sceneWith = (parts?: Parts): Scene => sceneOf(pictureWith(parts));

export const shown = (parts?: Parts, at?: number): PictureUpdate => ({
  kind: 'picture',
  ...pictureWith(parts, at),
});

export const event = (number: number, kind: string, more: Partial<ClusterEvent> = {}): ClusterEvent => ({
  number,
  kind,
  at: 1_000 * number,
  level: 'info',
  text: kind,
  ...more,
});
