/** The rules that need this machine's files, or what a command has read. The leader has all others. */

import { basename } from "node:path";
import type { GitRepository, Namesake } from "../../shared/domain/api/stack.ts";
import { type Harm, judge, type Rule } from "../../shared/node/judge.ts";
import { sh } from "../../shared/util/command-line.ts";
import type { Finding } from "../../shared/util/error-reason.ts";
import { shellWord } from "../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../base/exit.ts";

/** What a command's drivers have gathered. A rule finds nothing while its fact is absent. */
export interface Facts {
  readonly stack?: string;
  readonly unset?: readonly UnsetVariable[];
  readonly missingEnvFiles?: { paths: readonly string[]; dropped: readonly string[] } | undefined;
  readonly foreignDeployer?: GitRepository | undefined;
  readonly otherFiles?: { last: readonly string[]; now: readonly string[] } | undefined;
  readonly namesakes?: readonly Namesake[];
  /** The project's own stack, if it is deployed, and its file has a service called `stack`. */
  readonly stackOfService?: string;
  /** `deploy` is the command that sends the files. */
  readonly stale?: readonly { service: string; verb: string; targets: string; deploy: string }[];
  readonly removesVariables?: boolean;
  readonly doubtfulSnapshots?: readonly Harm[];
  readonly unusedVolumes?: readonly string[];
  readonly unmeasuredVolumes?: readonly string[];
  readonly secretFile?: { file: string; buildContext: string };
  readonly faults?: readonly Fault[];
}

export interface UnsetVariable {
  readonly name: string;
  readonly places: readonly string[];
  /** None of the places has a value so far. */
  readonly isNew: boolean;
}

/** What the reading or the conversion of a project has refused, in its own words. */
export interface Fault extends Harm {
  readonly rule: (typeof REFUSING)[number]["id"];
}

const ASKING: readonly Omit<Rule<Facts>, "verdict">[] = [
  {
    id: "unset-variable",
    protects: "a service's values",
    finds:
      "empty a value that is in use, or a new credential, because a variable of the file is not set",
    instead: `set the variable, or write \`\${NAME:-}\``,
    check: ({ stack = "", unset = [] }) =>
      unset.map(({ name, places, isNew }) => ({
        kind: "variables",
        name: stack,
        text: `${name} is not set, so its value would be missing from ${places.join(", ")}`,
        ahead: isNew
          ? `Set it in .env or the shell, or write \${${name}:-} if it may be empty`
          : "Set it in .env or the shell, to an empty value if you mean that",
      })),
  },
  {
    id: "missing-env-file",
    protects: "a service's credentials",
    finds: "remove a credential while an `env_file` with `required: false` is missing",
    instead: "create the file",
    check: ({ stack = "", missingEnvFiles: files }) =>
      listOf(files).map(({ paths, dropped }) => ({
        kind: "variables",
        name: stack,
        text: `${dropped.join(", ")} would be removed, and the env_file ${paths.join(", ")} is missing`,
        ahead: "Create that file, as an empty one if you mean that",
      })),
  },
  {
    id: "other-repository",
    protects: "another project's stack",
    finds:
      "deploy or remove a stack from another git repository, only because the folder has the stack's name",
    instead: "name the stack with `-p` or `name:`",
    check: ({ stack = "", foreignDeployer }) =>
      listOf(foreignDeployer).map((deployer) => ({
        kind: "stack",
        name: stack,
        text: `the stack ${stack} was deployed from ${otherRepository(deployer)}, and this project has that name only from its folder`,
        ahead: `Give it another with name: in the file, or add -p ${stack} if you mean that stack`,
      })),
  },
  {
    id: "other-files",
    protects: "another environment's stack",
    finds:
      "use other env files or Compose files than the last deploy, only because the folder has the stack's name",
    instead: "name the stack with `-p` or `name:`",
    check: ({ stack = "", otherFiles }) =>
      listOf(otherFiles).map(({ last, now }) => ({
        kind: "stack",
        name: stack,
        text: `the stack ${stack} was last deployed with ${last.join(", ")}, and would get the values of ${now.join(", ")}. It has that name only from the folder`,
        ahead: `Name another stack with -p, or add -p ${stack} if you mean this one`,
      })),
  },
  {
    id: "renamed-folder",
    protects: "a project's data",
    finds: "start a second stack without the data of the first, because the folder has a new name",
    instead: "name the stack with `-p` or `name:`",
    check: ({ stack = "", namesakes = [] }) =>
      namesakes.map(({ Stack, Service }) => ({
        kind: "stack",
        name: stack,
        text: `this project was deployed as the stack ${Stack}, from a folder of that name. As ${stack} it would be a second stack, without the data of ${Service}`,
        ahead: `Write name: ${Stack} into the file, or run \`${sh`skep up -p ${Stack}`}\`. For a second stack, add -p ${stack}`,
      })),
  },
  {
    id: "service-as-stack",
    protects: "a project's data and jobs",
    finds: "start a second stack that has the name of a project's service, as `skep up web` would",
    instead: "`skep up` without an argument, or with `-p`",
    check: ({ stack = "", stackOfService }) =>
      listOf(stackOfService).map((own) => ({
        kind: "stack",
        name: stack,
        text: `${stack} is a service of the project ${own}, but the argument names a stack. All services would run a second time, without their data`,
        ahead: `Leave the argument out: a deploy replaces only what has changed. For a second stack, write -p ${stack}`,
      })),
  },
  {
    id: "stale-file",
    protects: "an edit of a mounted file",
    finds: "start or restart a service with the deployed copy of a file that was edited since",
    instead: "`skep up`",
    check: ({ stale = [] }) =>
      stale.map(({ service, verb, targets, deploy }) => ({
        name: service,
        text: `${service} would ${verb} with the deployed content of ${targets}, which differs from the project's`,
        ahead: `\`${deploy}\` deploys the new content. To keep the old one, ${verb} ${service} from outside the project's folder`,
      })),
  },
  {
    id: "all-variables",
    protects: "a stack's variables",
    finds: "remove all variables of a stack, which may have no other copy",
    instead: "none: save them with `skep env export`, and accept",
    check: ({ stack = "", removesVariables }) =>
      (removesVariables ? [stack] : []).map((name) => ({
        kind: "variables",
        name,
        text: `the cluster may have the only copy of the variables of ${name}`,
        ahead: `Save them first with \`${sh`skep env export -p ${name}`}\``,
      })),
  },
  {
    id: "doubtful-snapshot",
    protects: "a volume's data",
    finds: "restore a snapshot that paused no task, so that its files may be inconsistent",
    instead: "choose another snapshot, or extract its dump",
    check: ({ doubtfulSnapshots = [] }) => doubtfulSnapshots,
  },
  {
    id: "unused-volume",
    protects: "a backup's data",
    finds: "restore `--from` another volume into one that has no home and no service",
    instead: "correct the name, or deploy the service first",
    check: ({ unusedVolumes = [] }) =>
      unusedVolumes.map((name) => ({
        kind: "volume",
        name,
        text: `volume ${name} has no home, and no service waits for it`,
        ahead: "Check its name with `skep volume ls`",
      })),
  },
  {
    id: "unmeasured-copy",
    protects: "writes that only an old copy has",
    finds: "delete a copy that its node has not finished measuring",
    instead: "try again later",
    check: ({ unmeasuredVolumes = [] }) =>
      unmeasuredVolumes.map((name) => ({
        kind: "volume",
        name,
        text: "a node still measures, and may find writes that exist nowhere else",
      })),
  },
  {
    id: "secret-file",
    protects: "a login, a backup or its sheet",
    finds: "write such a file where the build of an image could copy it",
    instead: "choose another folder, or list the file in `.dockerignore`",
    clients: "`--yes` does not accept it",
    check: ({ secretFile }) =>
      listOf(secretFile).map(({ file, buildContext }) => ({
        kind: "file",
        name: file,
        text: `${file} is a secret, and a build in ${buildContext} could copy it into an image`,
        ahead: `Keep it outside the project, like ~/${shellWord(basename(file))}, or list it in .dockerignore`,
      })),
  },
];

const REFUSING = [
  {
    id: "local-variable",
    protects: "a stack that keeps its variables",
    finds:
      "lack a variable, or take a value from this shell or from a file that git does not track",
    instead: "`skep env set`, or `--set`",
  },
  {
    id: "login-variable",
    protects: "the files and images of whoever deploys",
    finds: "read a file or run an image that another login's variable has chosen",
    instead: "an admin checks the variable, and sets it again",
  },
  {
    id: "uncopyable-path",
    protects: "the files that a service mounts",
    finds: "mount a path that Skep can't copy, or a writable folder that has content",
    instead: "`type: bind`, or `skep volume import`",
  },
  {
    id: "unusable-field",
    protects: "the meaning of the file",
    finds: "drop a field that a cluster can't apply",
    instead: "change the field, or remove it",
    clients: "`skep stack deploy` and `skep diff` only warn of most such fields",
  },
  {
    id: "promotion-mismatch",
    protects: "the tested images",
    finds: "take `--images-from` a stack that has no fitting image for a service",
    instead: "deploy the file to that stack first",
  },
  {
    id: "outside-host",
    protects: "servers outside the cluster",
    finds: "let a preview with `--open all` reach an outside host that its parent stack uses",
    instead: "`--set`, or `skep env set --previews`",
  },
] as const;

export const PROJECT_RULES: readonly Rule<Facts>[] = [
  ...ASKING.map((row) => ({ ...row, verdict: "asks" as const })),
  ...REFUSING.map((row) => ({
    ...row,
    verdict: "refuses" as const,
    check: ({ faults = [] }: Facts) => faults.filter(({ rule }) => rule === row.id),
  })),
];

/** None of the findings is accepted yet. */
export function judgeFacts(facts: Facts): readonly Finding[] {
  return judge(PROJECT_RULES, facts, { client: "skep", acceptsAll: false, accepted: new Set() });
}

/** @param others what the leader has found in the same change */
export function refusalError(
  message: string,
  faults: readonly Fault[],
  others: readonly Finding[] = [],
): CliError {
  const findings = [...judgeFacts({ faults }), ...others];
  return new CliError(EXIT.failed, message, { kind: "refused", findings });
}

export function otherRepository({ Remotes: [remote], Commit }: GitRepository): string {
  return `another git repository (${remote ?? `with the commit ${Commit.slice(0, 7)}`})`;
}

function listOf<Fact>(fact: Fact | undefined): readonly Fact[] {
  return fact === undefined ? [] : [fact];
}
