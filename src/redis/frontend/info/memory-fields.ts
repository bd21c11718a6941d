/** The `Memory` section of INFO. Redis' allocator fields describe the Node.js heap here. */
type Field = readonly [name: string, value: string | number];

/** In bytes. */
export interface MemoryFacts {
  /** The memory used in the heap and in buffers: now, and at startup. */
  readonly used: number;
  readonly atStart: number;
  /** The memory that the heap and buffers have reserved from the operating system, and its resident part. */
  readonly taken: number;
  readonly takenResident: number;
  /** The resident size of the whole process: now, and at its peak. */
  readonly resident: number;
  readonly peak: number;
  readonly ofMachine: number;
}

export const withHuman = (name: string, bytes: number): readonly Field[] => [
  [name, bytes],
  [`${name}_human`, humanBytes(bytes)],
];

/** In the format of Redis: `12B`, `1.50K`, `2.00G`. */
function humanBytes(bytes: number): string {
  const power = bytes < 1024 ? 0 : Math.min(4, Math.floor(Math.log2(bytes) / 10));
  return power === 0 ? `${bytes}B` : `${(bytes / 1024 ** power).toFixed(2)}${'BKMGT'.charAt(power)}`;
}

const compared = (name: string, larger: number, smaller: number): readonly Field[] => [
  [`${name}_ratio`, (larger / Math.max(1, smaller)).toFixed(2)],
  [`${name}_bytes`, larger - smaller],
];

export const memoryFields = (memory: MemoryFacts): readonly Field[] => [
  ...withHuman('used_memory', memory.used),
  ...withHuman('used_memory_rss', memory.resident),
  ...withHuman('used_memory_peak', memory.peak),
  // The data is on disk, so all memory counts as overhead.
  ['used_memory_overhead', memory.used],
  ['used_memory_startup', memory.atStart],
  ['allocator_allocated', memory.used],
  ['allocator_active', memory.taken],
  ['allocator_resident', memory.takenResident],
  ...withHuman('total_system_memory', memory.ofMachine),
  ...withHuman('maxmemory', 0),
  ['maxmemory_policy', 'noeviction'],
  ...compared('allocator_frag', memory.taken, memory.used),
  ...compared('allocator_rss', memory.takenResident, memory.taken),
  ...compared('rss_overhead', memory.resident, memory.takenResident),
  ...compared('mem_fragmentation', memory.resident, memory.used),
  ['mem_allocator', 'libc'],
];

/** Appends the percentage fields, computed from the others. */
export function withShares(fields: readonly Field[]): readonly Field[] {
  const values = new Map(fields);
  const bytesOf = (suffix: string): number => Number(values.get(`used_memory${suffix}`));
  const share = (name: string, part: number, whole: number): readonly Field[] =>
    Number.isNaN(part) ? [] : [[name, `${((100 * part) / Math.max(1, part, whole)).toFixed(2)}%`]];
  const dataset = bytesOf('_dataset');
  return [
    ...fields,
    ...share('used_memory_peak_perc', bytesOf(''), bytesOf('_peak')),
    ...share('used_memory_dataset_perc', dataset, dataset + bytesOf('_overhead') - bytesOf('_startup')),
  ];
}
