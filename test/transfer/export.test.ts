import { expect } from 'chai';

import { recordOfFound, scanPageOf } from '../../src/client/scan-page.ts';
import type { Sink } from '../../src/transfer/context.ts';
import { ExportOutput } from '../../src/transfer/files/export-output.ts';
import { parseRecord, partText } from '../../src/transfer/files/ndjson.ts';
import {
  DELICATE,
  documentParts,
  documentRecord,
  textOfSize,
} from '../redis/datatypes/json/document-records.ts';

const ABOUT = { key: Buffer.from('doc'), isCollection: true, expiresAtMs: undefined, database: 0 };

async function exported(parts: readonly Buffer[]): Promise<readonly string[]> {
  const lines: string[] = [];
  const sink: Sink = {
    write: (bytes) => Promise.resolve(void lines.push(...bytes.toString().trim().split('\n'))),
    finish: () => Promise.resolve(),
    abandon: () => Promise.resolve(),
  };
  const output = new ExportOutput(sink, () => Promise.resolve());
  await output.add(parts.map((value, index) => ({ ...ABOUT, value, goesOn: index < parts.length - 1 })));
  return lines;
}

/** Its records, or the complaint. */
function imported(line: string): readonly Buffer[] | string {
  const parsed = parseRecord(line);
  if (parsed.kind === 'records') return parsed.records.map(({ value }) => value);
  return parsed.kind === 'complaint' ? parsed.text : parsed.kind;
}

const lineWith = (value: unknown): string =>
  JSON.stringify({ key: 'doc', type: 'ReJSON-RL', value, encoding: 'utf8' });

describe('a JSON document in an export', () => {
  it('is a line with its text', async () => {
    expect(await exported([documentRecord(DELICATE)])).to.deep.equal([lineWith(DELICATE)]);
    expect(imported(lineWith(` ${DELICATE}\n`))).to.deep.equal([documentRecord(DELICATE)]);
  });

  it('has one line and one record at a size at which collections have several', async () => {
    const text = textOfSize(33 << 20);
    const lines = await exported(documentParts(text, 256));
    expect(lines.length).to.equal(1);
    const [record, ...others] = imported(lines[0] ?? '');
    expect([Buffer.isBuffer(record) && record.equals(documentRecord(text)), others.length]).to.deep.equal([
      true,
      0,
    ]);
  });

  it('is refused unless it is valid', () => {
    expect(imported(lineWith('[1,]'))).to.contain('is not a JSON document: trailing comma');
    expect(imported(lineWith({ a: 1 }))).to.contain('must be a string');
    expect(imported(partText({ ...ABOUT, value: documentRecord('[') }, 0))).to.contain(
      'is a part that is damaged',
    );
  });

  it('is one text for whoever scans', () => {
    const text = textOfSize(300_000);
    const record = documentRecord(text);
    const collection = scanPageOf([Buffer.from('0'), [ABOUT.key, [record], 0]])?.records[0]?.collection;
    expect(collection?.texts).to.deep.equal([Buffer.from(text)]);
    expect(collection && recordOfFound(collection)).to.deep.equal(record);
  });
});
