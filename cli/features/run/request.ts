/** Turns the flags of `skep run`, which are those of `docker compose run`, into its request. */
import type { Mount } from "../../../shared/domain/spec.ts";
import type { RunRequest } from "../../../shared/features/run/api.ts";
import type { GuardOptions } from "../../api/guard-driver.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { parsePairs, usageError } from "../../base/units.ts";
import { capabilityName } from "../../flags/capabilities.ts";
import { type Environment, withValue } from "../../flags/environment.ts";
import { parseWords } from "../../flags/shell-words.ts";
import { volumeCalled } from "../../project/names/project-names.ts";
import type { ProjectChoice } from "../../project/names/read-project-driver.ts";
import type { Project } from "../../project/read/model.ts";

export interface RunOptions extends ProjectChoice, GuardOptions {
  readonly detach?: boolean;
  readonly rm?: boolean;
  readonly env?: readonly string[];
  readonly envFromFile?: readonly string[];
  readonly entrypoint?: string;
  readonly user?: string;
  readonly workdir?: string;
  readonly volume?: readonly string[];
  readonly label?: readonly string[];
  readonly capAdd?: readonly string[];
  readonly capDrop?: readonly string[];
  readonly writeVolumes?: boolean;
  readonly interactive?: boolean;
  readonly "interactive=false"?: boolean;
  readonly tty?: boolean;
  readonly TTY?: boolean;
  readonly build?: boolean;
  readonly deps?: boolean;
  readonly quiet?: boolean;
}

export interface Surroundings {
  readonly project: Project | undefined;
  /** Those of `--env-from-file`. */
  readonly variables: readonly string[];
  readonly env: Environment;
  readonly input: "terminal" | "pipe" | "none";
  readonly isOutputTerminal: boolean;
}

const NO_PORT = "a run publishes no port. Start it with --detach, and reach it with `skep forward`";

/** Compose's flags that a run can't have, each with its key among the options and the reason. */
export const REFUSED_FLAGS: Readonly<Record<string, readonly [key: string, why: string]>> = {
  "--publish <port>": ["publish", NO_PORT],
  "-P, --service-ports": ["servicePorts", NO_PORT],
  "--use-aliases": ["useAliases", "a run gets none of its service's traffic"],
  "--name <name>": ["name", "a run is named after its service, and --detach prints that name"],
  "--pull <policy>": ["pull", "a run has the deployed image. --build takes the file's instead"],
};

export function refuseFlags(options: RunOptions): void {
  for (const [flags, [key, why]] of Object.entries(REFUSED_FLAGS)) {
    if (key in options) throw new CliError(EXIT.usage, `${/--\S+/.exec(flags)?.[0]}: ${why}`);
  }
  // After `run`, Compose's `-p` publishes a port. No project's name looks like one.
  if (/:|^\d+$/.test(options.projectName ?? "")) throw new CliError(EXIT.usage, `-p: ${NO_PORT}`);
}

export function requestOf(
  words: readonly string[],
  options: RunOptions,
  { project, variables, env, input, isOutputTerminal }: Surroundings,
): RunRequest {
  const { detach = false, entrypoint, user, workdir } = options;
  const isInteractive = options.interactive !== false && !options["interactive=false"];
  const wantsTerminal = options.TTY === false ? false : options.tty;
  if (wantsTerminal && isInteractive && !detach && input !== "terminal") {
    throw new CliError(EXIT.usage, "--tty: stdin is not a terminal");
  }
  const given = (options.env ?? []).map((one) => withValue(one, env));
  const nameless = given.find((one) => /^(?:=|$)/.test(one));
  if (nameless !== undefined) throw usageError("--env", nameless, "NAME=value");
  return {
    End: !detach ? "client" : options.rm ? "command" : "day",
    ...(entrypoint !== undefined && { Command: entrypointOf(entrypoint, words) }),
    Args: words,
    Env: [...variables, ...given.filter((one) => one.includes("="))],
    ...(user && { User: user }),
    ...(workdir && { Dir: workdir }),
    Labels: parsePairs(options.label ?? [], "--label"),
    Mounts: (options.volume ?? []).map((text) => parseVolume(text, project)),
    CapabilityAdd: (options.capAdd ?? []).map(capabilityName),
    CapabilityDrop: (options.capDrop ?? []).map(capabilityName),
    TTY: wantsTerminal ?? (!detach && input === "terminal" && isOutputTerminal),
    OpenStdin: isInteractive && (detach ? wantsTerminal === true : input !== "none"),
    WriteVolumes: options.writeVolumes === true,
  };
}

/** One empty word tells the engine to drop the image's entrypoint, and its command with it. */
function entrypointOf(text: string, words: readonly string[]): readonly string[] {
  const command = parseWords(text, "--entrypoint");
  if (command.length > 0) return command;
  if (words.length === 0) throw usageError("--entrypoint", text, "a command after the service");
  return [""];
}

function parseVolume(text: string, project: Project | undefined): Mount {
  const [, source, Target, access] = /^(?:([^:]+):)?(\/[^:]*)(?::(ro|rw))?$/.exec(text) ?? [];
  if (Target === undefined) throw usageError("--volume", text, "[SOURCE:]/PATH[:ro]");
  const common = { Target, ...(access === "ro" && { ReadOnly: true }) };
  if (source === undefined) return { Type: "volume", ...common };
  if (source.startsWith("/")) return { Type: "bind", Source: source, ...common };
  if (!/^[a-z0-9][\w.-]*$/i.test(source)) {
    const expected =
      "a volume, or an absolute path on the run's node. Send local files through a pipe";
    throw usageError("--volume", text, expected);
  }
  return {
    Type: "volume",
    Source: (project && volumeCalled(project, source)) ?? source,
    ...common,
  };
}
