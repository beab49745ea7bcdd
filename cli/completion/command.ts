/** `skep completion` prints a shell's script, which asks `skep __complete` at each Tab. */
import { Argument, type Command } from "commander";
import { joinLines } from "../base/output.ts";
import type { CliContext } from "../context/context.ts";
import { namedObjects } from "./names-driver.ts";
import { suggest } from "./suggest.ts";

/** Each script falls back to the names of files when skep suggests nothing. */
const SCRIPTS = {
  bash: `_skep() {
  local words last
  read -ra words <<<"\${COMP_LINE:0:COMP_POINT}x"
  # The bash of macOS has no negative indexes and no mapfile.
  last=$((\${#words[@]} - 1))
  words[last]=\${words[last]%x}
  IFS=$'\\n' read -d '' -ra COMPREPLY < <("$1" __complete -- "\${words[@]:1}" 2>/dev/null) || true
  # bash replaces only what follows the = of --flag=value.
  [[ $COMP_WORDBREAKS != *=* ]] || COMPREPLY=("\${COMPREPLY[@]#*=}")
}
complete -o default -F _skep skep
`,
  zsh: `#compdef skep
_skep() {
  local -a found
  found=(\${(f)"$($words[1] __complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  if (( $#found )); then compadd -a found; else _files; fi
}
if [[ $funcstack[1] == _skep ]]; then _skep; else compdef _skep skep; fi
`,
  fish: `function __skep_complete
  set -l words (commandline -opc)
  set -l last (commandline -ct)
  set -l found ($words[1] __complete -- $words[2..] "$last" 2>/dev/null)
  if set -q found[1]; printf '%s\\n' $found; else; __fish_complete_path "$last"; end
end
complete -c skep -f -a '(__skep_complete)'
`,
} as const;

/** The shell inserts a name as it is, so it must hold nothing that the shell would run. */
const PLAIN_WORD = /^[\w.-]+$/;

export function registerCompletion(program: Command, context: CliContext): void {
  program
    .command("completion")
    .description("Print a shell's script that completes commands and the cluster's names")
    .addArgument(new Argument("<shell>").choices(Object.keys(SCRIPTS)))
    .action((shell: keyof typeof SCRIPTS) => context.raw(SCRIPTS[shell]));
  program
    .command("__complete", { hidden: true })
    .argument("[words...]")
    .action(async (typed: string[]) => {
      // The line's own -H and --context choose the cluster.
      program.parseOptions([...typed.slice(0, -1), "help"]);
      const { words, kinds, prefix = "" } = suggest(program, typed);
      const objects = await Promise.all(kinds.map((kind) => namedObjects(context, kind)));
      const names = objects.flat().map(({ name }) => name);
      const fitting = [...new Set([...words, ...names])]
        .filter((word) => PLAIN_WORD.test(word))
        .map((word) => prefix + word)
        .filter((word) => word.startsWith(typed.at(-1) ?? ""));
      context.raw(joinLines(fitting));
    });
}
