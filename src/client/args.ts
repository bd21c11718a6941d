/** The arguments of a command, of which the first is its name. */
export type Args = readonly (string | Buffer)[];
