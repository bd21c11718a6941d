/**
 * V8's code cache for the bundles of the programs, so that a start need not parse and compile them.
 *
 *     main.js (`launcher.ts`) ─► main.cjs, with the bytecode in main.cache ─► shared/chunk-….cjs, each with its own cache
 *
 * V8 checks its version, its flags and the length of the source. Any other mismatch can crash it. So a cache begins with a checksum
 * of the bundle, of the bytecode, and of the build of Node that made it. If that differs, the bundle is compiled from its text.
 */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

const CHECKSUM_BYTES = 4;

type Bundle = (require: (id: string) => unknown, module: { exports: unknown }, filename: string) => void;

const cacheOf = (bundle: string): string => bundle.replace(/\.cjs$/, '.cache');

const wrapped = (source: Buffer): string =>
  `(function (require, module, __filename) { ${source.toString()}\n})`;

const { versions, platform, arch, config, execPath } = process;
let nodeChecksum: number | undefined;

function checksumOf(source: Buffer, bytecode: Buffer): number {
  nodeChecksum ??= crc32(JSON.stringify([versions, platform, arch, config, statSync(execPath).size]));
  return crc32(bytecode, crc32(source, nodeChecksum));
}

/** Compiles every function of the bundle, and runs none. */
export function writeCodeCache(bundle: string): void {
  const source = readFileSync(bundle);
  setFlagsFromString('--no-lazy');
  const script = new Script(wrapped(source), { filename: bundle });
  // The cache records the flags, which must be those of a program that starts.
  setFlagsFromString('--lazy');
  const bytecode = script.createCachedData();
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(checksumOf(source, bytecode));
  writeFileSync(cacheOf(bundle), Buffer.concat([checksum, bytecode]));
}

/** Empty if it cannot be read, since a start needs none. */
function cacheIn(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch {
    return Buffer.alloc(0);
  }
}

/** Undefined if the bundle has no cache, or one that is damaged or was made for another bundle or another Node. */
export function cachedScriptOf(bundle: string, source = readFileSync(bundle)): Script | undefined {
  const cache = cacheIn(cacheOf(bundle));
  const cachedData = cache.subarray(CHECKSUM_BYTES);
  if (cachedData.length === 0 || cache.readUInt32LE() !== checksumOf(source, cachedData)) return undefined;
  return new Script(wrapped(source), { filename: bundle, cachedData });
}

const loaded = new Map<string, unknown>();

/** Runs a bundle or chunk once, and returns its exports. Chunks import each other by relative paths, and in no cycle. */
function load(bundle: string): unknown {
  if (loaded.has(bundle)) return loaded.get(bundle);
  const source = readFileSync(bundle);
  const script = cachedScriptOf(bundle, source) ?? new Script(wrapped(source), { filename: bundle });
  const run = script.runInThisContext() as Bundle; // `wrapped` has made this function.
  const require = createRequire(bundle);
  const module = { exports: {} };
  run((id): unknown => (id.startsWith('.') ? load(join(dirname(bundle), id)) : require(id)), module, bundle);
  loaded.set(bundle, module.exports);
  return module.exports;
}

export function runBundle(bundle: string): void {
  // Node applies source maps only to the modules that it loads itself.
  if (process.sourceMapsEnabled) createRequire(bundle)(bundle);
  else load(bundle);
}
