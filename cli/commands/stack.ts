/** `skep stack deploy` takes today's Compose files: Compose resolves and builds, Docker deploys. */
import { spawn } from "node:child_process";
import { text as readText } from "node:stream/consumers";
import type { Command } from "commander";
import { type CliContext, gather } from "../context.ts";
import { CliError, EXIT } from "../exit.ts";
import { toStackFile, unknownLabelWarnings, withImageIds } from "../stack/stack-file.ts";

interface DeployOptions {
  readonly composeFile?: readonly string[];
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly dryRun?: boolean;
  readonly prune?: boolean;
  readonly withRegistryAuth?: boolean;
}

const MISSING =
  "skep stack deploy needs the docker CLI with its compose plugin (docker-compose-plugin)";

export function registerStack(program: Command, context: CliContext): void {
  program
    .command("stack")
    .description("Deploy Compose files, with the docker CLI")
    .command("deploy")
    .description("Create or change the services of a Compose file")
    .argument("<stack>")
    .option("-c, --compose-file <file>", "Default: as docker compose; can be repeated", gather)
    .option("--env-file <file>", "Default: .env; can be repeated", gather)
    .option("--profile <name>", "Enable a profile; can be repeated", gather)
    .option("--dry-run", "Print what docker stack deploy would get, and change nothing")
    .option("--prune", "Remove services that the file no longer has")
    .option("--with-registry-auth", "Send the nodes the credentials of docker login")
    .action((stack: string, options: DeployOptions) => deploy(context, stack, options));
}

async function deploy(context: CliContext, stack: string, options: DeployOptions): Promise<void> {
  const docker = (args: readonly string[], run: Run = {}): Promise<string> =>
    runDocker([...context.dockerFlags(), ...args], context.signal, run);
  await docker(["compose", "version"], { failure: MISSING });
  const compose = [
    ...["compose", "--project-name", stack],
    ...(options.composeFile ?? []).flatMap((file) => ["--file", file]),
    ...(options.envFile ?? []).flatMap((file) => ["--env-file", file]),
    ...(options.profile ?? []).flatMap((name) => ["--profile", name]),
  ];
  const config = await docker([...compose, "config", "--format", "json"]);
  const { file, ignored, refused, built } = toStackFile(stack, JSON.parse(config));
  if (refused.length > 0) {
    throw new CliError(EXIT.failed, `a cluster cannot do this:\n  ${refused.join("\n  ")}`);
  }
  if (ignored.length > 0) context.note(`A cluster ignores ${ignored.join(", ")}.\n`);
  for (const warning of unknownLabelWarnings(file)) context.note(`warning: ${warning}\n`);
  if (options.dryRun === true) {
    context.write(`${JSON.stringify(file, null, 2)}\n`);
    return;
  }
  const ids = new Map<string, string>();
  if (built.size > 0) {
    // With the containerd image store, attestations give each build another id, and every deploy
    // would replace the tasks.
    const env = { BUILDX_NO_DEFAULT_ATTESTATIONS: "1", ...process.env };
    await docker([...compose, "build", ...built.keys()], { shown: true, env });
    for (const [name, image] of built) {
      const id = await docker(["image", "inspect", "--format", "{{.Id}}", image]);
      ids.set(name, id.trim());
    }
  }
  const flags = [
    ...(options.prune === true ? ["--prune"] : []),
    ...(options.withRegistryAuth === true ? ["--with-registry-auth"] : []),
  ];
  const input = JSON.stringify(withImageIds(file, ids));
  await docker(["stack", "deploy", "--detach", ...flags, "-c", "-", stack], { input, shown: true });
}

interface Run {
  readonly input?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** The user sees its output. */
  readonly shown?: boolean;
  /** Instead of what docker says. */
  readonly failure?: string;
}

/** Returns its output. Ends docker with this process, so that no later step follows. */
async function runDocker(
  args: readonly string[],
  signal: AbortSignal,
  { input = "", env, shown = false, failure }: Run,
): Promise<string> {
  const errors = failure === undefined ? "inherit" : "ignore";
  const stdio = ["pipe", shown ? "inherit" : "pipe", errors] as const;
  const child = spawn("docker", args, { stdio: [...stdio], env, signal });
  const ended = new Promise<number>((resolve, reject) => {
    child.on("error", () => {
      reject(new CliError(EXIT.failed, signal.aborted ? "interrupted" : MISSING));
    });
    child.on("close", (code) => resolve(code ?? EXIT.interrupted));
  });
  // It may end before it has read everything; its exit code says why.
  child.stdin?.on("error", () => {});
  child.stdin?.end(input);
  const [code, output] = await Promise.all([ended, child.stdout ? readText(child.stdout) : ""]);
  // Without a failure of ours, docker has said why.
  if (code !== 0) throw new CliError(EXIT.failed, failure ?? "");
  return output;
}
