/** Lets a reply capture take its place, as a real connection does. */
export function capturable(connection): void {
  for (const name of ['reply', 'replyRaw', 'defer', 'withhold', 'suspend', 'resume'] as const) {
    const own = connection[name];
    connection[name] = (given) =>
      connection.replyCapture === undefined
        ? own.call(connection, given)
        : connection.replyCapture[name](given);
  }
}
