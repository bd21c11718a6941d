/** Decides which graph of a vector field is built next. */
import type { VectorField } from '../../../redis/search/schema/index-schema.ts';
import {
  type FieldGraphs,
  type Graph,
  VECTOR_OVERHEAD_BYTES,
} from '../../../redis/search/vectors/field-graphs.ts';
import type { IdRange } from '../../../redis/search/vectors/grid.ts';
import type { Limits } from '../../limits.ts';
import type { GraphOptions } from './cache-files.ts';

export interface GraphPlan extends IdRange {
  /** The graph that the block has so far. */
  readonly old: Graph | undefined;
  /** Whether copying the old graph takes much of the time. Such builds get only a share of it. */
  readonly isSmall: boolean;
  readonly bytes: number;
}

/** The size of a block's file. Each build copies it, and the serving thread loads it at once, in about 0.1 s. */
const BLOCK_BYTES_MAX = 128 << 20;

const SMALL_SHARE = 1 / 8;

/** Beyond these, a single vector could keep the building thread for seconds, and the recall hardly rises. */
const M = { min: 2, max: 128 };
const EF_CONSTRUCTION_MAX = 2_048;

/** The size of a vector in a graph's file, apart from its codes and links, and the size of a link. */
const NODE_BYTES = 32;
const LINK_BYTES = 4;

/** In its lowest layer, an HNSW graph has twice as many links for each vector. */
const linksOf = ({ algorithm, m }: VectorField): number => (algorithm === 'HNSW' ? m : Math.ceil(m / 2));

export const optionsOf = ({ quantized: { field, width } }: FieldGraphs): GraphOptions => ({
  width,
  isIp: field.metric === 'IP',
  m: Math.min(Math.max(linksOf(field), M.min), M.max),
  efConstruction: Math.min(field.efConstruction, EF_CONSTRUCTION_MAX),
});

/** The first block with enough vectors that are in no graph. A small field has none. */
export function planOf(graphs: FieldGraphs, { graph: limits }: Limits['search']): GraphPlan | undefined {
  const { count } = graphs.quantized;
  const { width, m } = optionsOf(graphs);
  const vectorBytes = width + NODE_BYTES + 2 * m * LINK_BYTES;
  const blockVectors = Math.min(limits.blockVectors, Math.floor(BLOCK_BYTES_MAX / vectorBytes));
  for (let from = 0; from < count && count >= limits.vectorsMin; from += blockVectors) {
    const to = Math.min(from + blockVectors, count);
    const old = graphs.all.find((graph) => graph.from === from);
    const added = to - (old?.to ?? from);
    const bytes = (to - from) * (vectorBytes + VECTOR_OVERHEAD_BYTES);
    if (added >= limits.addedMin) return { from, to, old, bytes, isSmall: added < SMALL_SHARE * (to - from) };
  }
  return undefined;
}
