/** A command has one fingerprint, whichever way it takes to its owner (B4). */
import { expect } from 'chai';

import type { Part } from '../../../src/redis/commands/part.ts';
import { commandOf } from '../../../src/redis/commands/registry.ts';
import { ScriptCache } from '../../../src/redis/frontend/scripting/script-cache.ts';
import { packedPieces, piecesOf } from '../../../src/redis/frontend/transactions/packed-commands.ts';
import { fingerprintOf, transactionFingerprintOf } from '../../../src/slave/quarantine/fingerprints.ts';

const scriptCache = new ScriptCache();
const { sha } = scriptCache.note(Buffer.from('return'));

const argsOf = (line: string): Buffer[] => line.split(' ').map((arg) => Buffer.from(arg));
const partOf = (line: string): Part => ({ spec: commandOf(argsOf(line)[0]), args: argsOf(line) });

const ofCommand = (line: string): number => fingerprintOf(argsOf(line), scriptCache);
const ofTransaction = (...lines: readonly string[]): number =>
  transactionFingerprintOf(lines.map(partOf), piecesOf(lines.map(partOf)), scriptCache);

describe('the fingerprint', () => {
  it('of a script is the same by its text and by its SHA', () => {
    expect(ofCommand(`EVALSHA ${sha} 1 k`)).to.equal(ofCommand('eval return 1 k'));
    expect(ofCommand('eval break 1 k')).not.to.equal(ofCommand('eval return 1 k'));
    expect(ofTransaction('GET a', `EVALSHA ${sha} 0`)).to.equal(ofTransaction('GET a', 'eval return 0'));
  });

  it('of a read is the same in a transaction of its own', () => {
    expect(ofTransaction('GET a')).to.equal(ofCommand('GET a'));
  });

  it('of a transaction does not depend on how it is cut into pieces', () => {
    const lines = Array.from({ length: 100 }, (_, at) => `SET k ${at}`);
    const whole = packedPieces(lines.map((line) => ({ database: 0, args: argsOf(line) })));
    expect(piecesOf(lines.map(partOf)).length).to.be.above(whole.length);
    expect(transactionFingerprintOf(lines.map(partOf), whole, scriptCache)).to.equal(ofTransaction(...lines));
    expect(ofTransaction(...lines.slice(1))).not.to.equal(ofTransaction(...lines));
  });
});
