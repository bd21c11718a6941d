/** Why a slave is sick, for people: in events, the status, `/safez` and the doctor's findings. */
import type { Sickness } from '../../common/message/health.ts';
import { type Phrase, phrase, ringText } from '../../common/text/phrase.ts';

export const SICKNESS_TEXTS: Readonly<Record<Sickness, string>> = {
  udp: 'its heartbeats, or the answers to them, are lost (UDP)',
  clock: "its clock disagrees with the other machines' clocks",
  'disk-full': 'its disk is nearly full',
  'disk-slow': 'its disk is far slower than the others',
  damaged: 'its data is damaged',
  network: 'its network loses packets',
  'disk-hung': 'its disk hangs, or is full',
};

export const sicknessPhrase = (who: Phrase, sickness: Sickness): Phrase =>
  phrase`${who} is sick: ${SICKNESS_TEXTS[sickness]}`;

export const sicknessText = (who: string, sickness: Sickness): string =>
  ringText(sicknessPhrase(who, sickness));
