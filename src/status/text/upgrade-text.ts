/** Says how far an upgrade is. `waitingFor`: the servers that have not come with the new version yet. */
export const upgradeText = (waitingFor: readonly string[]): string =>
  waitingFor.length > 0
    ? `the upgrade is not finished: it waits for ${waitingFor.join(', ')}, and you can go back`
    : 'all servers are upgraded: you can go back within ten minutes, or until piazza-client upgrade --finish';
