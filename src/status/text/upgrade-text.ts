/** Describes the progress of a rolling upgrade. */
import type { Status } from '../../common/message/admin.ts';
import { joined, named, type Phrase, phrase } from '../../common/text/phrase.ts';

export function upgradePhrase({ upgrading = [], isUpgradeFinal = false }: Status): Phrase {
  const wayBack = isUpgradeFinal ? 'you cannot go back' : 'you can go back';
  if (upgrading.length > 0)
    return phrase`the upgrade is not finished: it waits for ${joined(upgrading.map(named))}, and ${wayBack}`;
  return isUpgradeFinal
    ? `all servers are upgraded and are storing the new format: ${wayBack}`
    : `all servers are upgraded: ${wayBack} within ten minutes, or until piazza-client upgrade --finish`;
}
