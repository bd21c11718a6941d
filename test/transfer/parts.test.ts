/** What a move never divides. */
import { expect } from 'chai';

import { key } from '../../src/common/ids.ts';
import { commandOf } from '../../src/redis/commands/registry.ts';
import { payloadOf } from '../../src/redis/dumps/payload.ts';
import { isInexact } from '../../src/transfer/apply/inexact.ts';
import { commandsOf } from '../../src/transfer/apply/record-commands.ts';
import { replacementOf } from '../../src/transfer/scan/replacing.ts';
import { documentRecord, textOfSize } from '../redis/datatypes/json/document-records.ts';

const ABOUT = { key: Buffer.from('doc'), isCollection: true, expiresAtMs: undefined, database: 0 };

describe('a JSON document in a move', () => {
  it('is stored by one RESTORE, also beyond the size of a part', () => {
    const record = { ...ABOUT, type: 'ReJSON-RL', value: documentRecord(textOfSize(17 << 20)) } as const;
    expect(Array.from(commandsOf(record, true), ([name]) => name)).to.deep.equal(['RESTORE']);
    const found = { key: key(ABOUT.key), value: { payload: payloadOf(record), expiresAtMs: undefined } };
    for (const dialect of ['piazza', 'redis'] as const)
      expect(Object.keys(replacementOf(0, found, dialect))).to.deep.equal(['args']);
  });

  it('is copied whole after the source has rounded its numbers', () => {
    const spec = commandOf(Buffer.from('json.set'));
    const isCopied = (line: string): boolean | undefined =>
      spec && isInexact({ spec, args: line.split(' ').map((arg) => Buffer.from(arg)) });
    expect(isCopied('json.del a $[?(@=~"x")]')).to.equal(true);
    expect(['json.set a $ [0.1] FPHA FP16', 'json.set fpha $ [0.1]'].map(isCopied)).to.deep.equal([
      true,
      false,
    ]);
  });
});
