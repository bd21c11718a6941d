/** Lets a diversion take its place, as a real connection does. */
export function divertible(connection): void {
  for (const name of ['reply', 'replyRaw', 'defer', 'withhold', 'suspend', 'resume'] as const) {
    const own = connection[name];
    connection[name] = (given) =>
      connection.diversion === undefined ? own.call(connection, given) : connection.diversion[name](given);
  }
}
