/** What becomes of the writes of a script that an error ends (`--script-errors`; protocol, L2). */
export const SCRIPT_ERRORS = ['undo', 'keep'] as const;

export type ScriptErrors = (typeof SCRIPT_ERRORS)[number];
