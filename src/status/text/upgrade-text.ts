/** Says how far an upgrade is. */
import { joined, named, type Phrase, phrase } from '../../common/text/phrase.ts';

/** `waitingFor`: the servers that have not come with the new version yet. */
export const upgradePhrase = (waitingFor: readonly string[]): Phrase =>
  waitingFor.length > 0
    ? phrase`the upgrade is not finished: it waits for ${joined(waitingFor.map(named))}, and you can go back`
    : 'all servers are upgraded: you can go back within ten minutes, or until piazza-client upgrade --finish';
