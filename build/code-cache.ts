/**
 * V8's code cache for the bundles of the programs, so that a start need not parse and compile them.
 *
 *     main.js (`launcher.ts`) ─► main.cjs, with the bytecode in main.cache
 *
 * V8 checks its version, its flags and the length of the source. Any other mismatch can crash it. So a cache begins with a checksum
 * of the bundle, of the bytecode, and of the build of Node that made it. If that differs, the bundle is loaded as any other module.
 */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

const CHECKSUM_BYTES = 4;

type Program = (require: NodeJS.Require, filename: string) => void;

const cacheOf = (bundle: string): string => bundle.replace(/\.cjs$/, '.cache');

const wrapped = (source: Buffer): string => `(function (require, __filename) { ${source.toString()}\n})`;

function checksumOf(source: Buffer, bytecode: Buffer): number {
  const { versions, platform, arch, config, execPath } = process;
  const node = JSON.stringify([versions, platform, arch, config, statSync(execPath).size]);
  return crc32(bytecode, crc32(source, crc32(node)));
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
export function cachedScriptOf(bundle: string): Script | undefined {
  const cache = cacheIn(cacheOf(bundle));
  const source = readFileSync(bundle);
  const cachedData = cache.subarray(CHECKSUM_BYTES);
  if (cachedData.length === 0 || cache.readUInt32LE() !== checksumOf(source, cachedData)) return undefined;
  return new Script(wrapped(source), { filename: bundle, cachedData });
}

export function runBundle(bundle: string): void {
  const require = createRequire(bundle);
  // Node applies source maps only to the modules that it loads itself.
  const script = process.sourceMapsEnabled ? undefined : cachedScriptOf(bundle);
  if (script === undefined) require(bundle);
  else (script.runInThisContext() as Program)(require, bundle); // As `wrapped` has made it.
}
