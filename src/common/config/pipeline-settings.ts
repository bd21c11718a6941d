/** The setting of every server that has a gateway: how far a client's pipeline is ordered. */
import type { Settings } from './setting.ts';

export const pipelineSettings = {
  pipelineOrder: {
    kind: 'choice',
    option: 'pipeline-order',
    group: 'Advanced',
    choices: ['partition', 'connection'],
    preset: 'connection',
    what: "within what a pipeline at this server's gateway takes effect in order",
    why: 'connection: as in Redis. partition: scattered pipelines are faster, but commands on different partitions may pass each other. It has no effect with one partition.',
  },
} as const satisfies Settings;
