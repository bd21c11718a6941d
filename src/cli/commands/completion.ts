/**
 * completion bash|zsh: prints the script that makes a shell ask this program for completions (`run.ts`).
 *
 * yargs' own scripts are not used: they are chosen by $SHELL, which need not be the running shell, and they fail in the
 * bash of macOS. Our scripts set $SHELL for yargs, which adds descriptions to the completions for zsh.
 */
import { exit } from '../world.ts';
import type { Command } from './command.ts';

/** This option is followed by the words of the command line, up to the one being typed. */
export const COMPLETIONS_OPTION = '--get-yargs-completions';

const SCRIPTS = {
  bash: `# In ~/.bashrc: eval "$(piazza-client completion bash)"
_piazza_client() {
  local word
  COMPREPLY=()
  while IFS= read -r word; do
    [[ $word == "$2"* ]] && COMPREPLY+=("$word")
  done < <(SHELL=bash ZSH_NAME= piazza-client ${COMPLETIONS_OPTION} "\${COMP_WORDS[@]:0:COMP_CWORD+1}" 2>/dev/null)
  return 0
}
complete -o default -F _piazza_client piazza-client
`,
  zsh: `# In ~/.zshrc, after compinit: eval "$(piazza-client completion zsh)"
_piazza_client() {
  local -a candidates
  candidates=(\${(f)"$(SHELL=zsh piazza-client ${COMPLETIONS_OPTION} "\${(@)words[1,CURRENT]}" 2>/dev/null)"})
  _describe piazza-client candidates || _files
}
compdef _piazza_client piazza-client
`,
};

export const completion: Command = (parser, run) =>
  parser.command(
    'completion <shell>',
    'Print the script that completes commands and options in bash or zsh',
    (args) => args.positional('shell', { choices: ['bash', 'zsh'] as const, demandOption: true }),
    ({ shell, ...global }) =>
      run({ ...global, isOffline: true }, async ({ world }) => {
        await world.out(SCRIPTS[shell]);
        return exit.done;
      }),
  );
