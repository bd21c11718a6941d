/** A command as a list of words: its name, followed by its arguments. */
export type Words = readonly (string | Buffer)[];
