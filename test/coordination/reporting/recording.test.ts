import { expect } from 'chai';

import type { PictureUpdate } from '../../../src/status/picture.ts';
import { messageOf, Recording, RECORDING_BYTES_MAX } from '../../../src/coordination/reporting/recording.ts';
import { shown } from '../../dashboard/scenes.ts';

const MINUTE_MS = 60_000;

const momentsOf = (recording: Recording): readonly PictureUpdate[] =>
  JSON.parse(recording.text('whole')) as PictureUpdate[];

/** One change a second, with so much text. */
function recorded(minutes: number, text = ''): Recording {
  const recording = new Recording();
  for (let at = 0; at < minutes * MINUTE_MS; at += 1_000) {
    if (recording.needsPicture(at)) recording.begin(messageOf(shown({}, at)), at);
    recording.add(messageOf({ kind: 'change', at, rows: [[0, text]] }));
  }
  return recording;
}

describe('a recording', () => {
  it('begins with a picture, and keeps what came after it', () => {
    const moments = momentsOf(recorded(2));
    expect(moments[0]?.kind).to.equal('picture');
    expect(moments.filter(({ kind }) => kind === 'change')).to.have.length(120);
  });

  it('has an edition without events', () => {
    const recording = new Recording();
    const events = [{ number: 1, at: 0, level: 'info', kind: 'ordered', text: 'change user ada' }] as const;
    recording.begin(messageOf({ ...shown({}, 0), events }), 0);
    recording.add(messageOf({ kind: 'change', at: 1, events }));
    expect(momentsOf(recording).map((update) => update.events)).to.deep.equal([events, events]);
    expect(JSON.parse(recording.text('withoutEvents'))).to.deep.equal(
      momentsOf(recording).map((update) => ({ ...update, events: [] })),
    );
  });

  it('keeps fifteen minutes, and little more', () => {
    const [first] = momentsOf(recorded(40));
    expect(first?.kind).to.equal('picture');
    expect(first?.at).to.be.within(23 * MINUTE_MS, 25 * MINUTE_MS);
  });

  it('keeps less of a cluster that changes too much', () => {
    const recording = recorded(40, 'x'.repeat(50_000));
    expect(recording.text('whole').length).to.be.below(1.25 * RECORDING_BYTES_MAX);
    expect(momentsOf(recording)[0]?.kind).to.equal('picture');
  });
});
