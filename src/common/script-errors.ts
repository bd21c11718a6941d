/** Whether the writes of a script that fails are rolled back or kept (`--script-errors`; protocol, L2). */
export const SCRIPT_ERRORS = ['undo', 'keep'] as const;

export type ScriptErrors = (typeof SCRIPT_ERRORS)[number];

/** The default of `--script-errors`, as in Redis. */
export const SCRIPT_ERRORS_PRESET: ScriptErrors = 'keep';
