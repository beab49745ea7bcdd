/** A whole stack as one request, and the manager's answer: `POST /skep/v1/stacks/NAME/deploy`. */

import type { ErrorReason, Finding } from "../../util/error-reason.ts";
import type { ConfigSpec, NetworkSpec, SecretSpec, ServiceSpec } from "../spec.ts";
import type { ServiceDifference } from "./settings-report.ts";
import type { DeployVariables } from "./stack-variables.ts";

/**
 * Every object has its full name and the stack's label, as `docker stack deploy` gives them.
 * Services name their networks, secrets and configs, and the manager fills in the ids. What the
 * file calls `external` is named by services and is not listed here.
 */
export interface StackSpec {
  readonly Networks: readonly NetworkSpec[];
  readonly Secrets: readonly SecretSpec[];
  readonly Configs: readonly ConfigSpec[];
  /** Each service keeps its `ForceUpdate`. */
  readonly Services: readonly ServiceSpec[];
}

/** Answers with a `StartReport`. */
export const START_PATH = "/skep/v1/command-start";

/** When a command began, without a clock. Of two commands, the later has the greater pair. */
export interface CommandStart {
  /** The last entry of the Raft log. Each leader begins with an entry of its own. */
  readonly Index: number;
  /** The leader counts the commands, to order those with no entry between them. */
  readonly Count: number;
}

export interface StartReport extends CommandStart {
  /** The stacks that keep variables. It saves the deploy of any other stack a request. */
  readonly WithVariables?: readonly string[];
}

/** What a deploy wants for a service whose tag may have moved. */
export type PullWish = "newest" | "default" | "missing" | "never";

export interface StackDeploy {
  readonly Spec: StackSpec;
  /** The deploy is refused if it would undo what a command that began later has asked for. */
  readonly Began?: CommandStart;
  /** The `ID` of the preview that the stack is. The deploy is refused if that was removed. */
  readonly Preview?: string;
  /**
   * The client has read the stored specs after this entry. If a service of `Spec` has got a new
   * spec since the entry, the deploy fails with the reason `out-of-sequence`.
   */
  readonly ReadAfter?: number;
  /** A stack that has variables refuses a deploy without this, with the reason `stale-variables`. */
  readonly Variables?: DeployVariables;
  /** Removes the stack's services that `Spec` lacks. */
  readonly Prune?: boolean;
  /** The names of services that `Prune` leaves. */
  readonly Keep?: readonly string[];
  /** The project's Compose files, like `shop/compose.yaml`. Empty if they have no names. */
  readonly Files?: readonly string[];
  /** With `Files`: the names of the stack's services that those don't define, under any profile. */
  readonly Orphans?: readonly string[];
  /** Values of the header `X-Registry-Auth`, by the service's name. Others keep what they have. */
  readonly RegistryAuth?: Readonly<Record<string, string>>;
  /** Answers as a deploy would, and changes nothing. */
  readonly Check?: boolean;
  /** The client has checked that no value is empty only because a variable is not set. */
  readonly ChecksVariables?: boolean;
  /** No job runs again for a service that `Spec` lacks. */
  readonly IsPart?: boolean;
  /** Unchanged jobs without a schedule run again, as with `docker stack deploy`. */
  readonly RerunJobs?: boolean;
  /** Stops the steps that run, instead of waiting for their end. A rollback takes it too. */
  readonly EndSteps?: boolean;
  readonly FoundVolumes?: FoundVolumes;
  /** Replicas share the volumes that this deploy creates, as under Compose. */
  readonly SharesVolumes?: boolean;
  /** The git checkout that has the project. */
  readonly Checkout?: Checkout;
  /** With `Began`: a later `Check` answers with it. */
  readonly Source?: ProjectSource;
  /**
   * Single replicas keep the data in their image's `VOLUME`, as under Compose. With `renew`, all
   * anonymous volumes start empty.
   */
  readonly AnonymousVolumes?: "keep" | "renew";
  /**
   * The names of services for which nobody has asked for a newer image, so that data keep the one
   * that wrote them. The default is all services.
   */
  readonly GuardedTags?: readonly string[];
  /** By the name of such a service. Your own image stays too then, and `never` refuses a missing one. */
  readonly PullPolicies?: Readonly<Record<string, "missing" | "never">>;
  /** skepd adds this: the services that keep an image although its tag has moved. */
  readonly Outdated?: readonly string[];
  /**
   * The names of services for which nobody has asked for a time to start. Such a service keeps a
   * short time if it runs, and the deploy changes nothing else about it.
   */
  readonly Untimed?: readonly string[];
  /** In a plan: the images that a deploy would build first. skepd does not refuse their names. */
  readonly Unbuilt?: readonly string[];
  /** skepd adds this for `AnonymousVolumes`, by the service's name. */
  readonly SeenVolumes?: Readonly<Record<string, SeenVolumes>>;
}

export const MAX_REMOTES = 8;
export const MAX_REMOTE_LENGTH = 256;

/** What tells a git repository from others. */
export interface GitRepository {
  /** The commit that was checked out. */
  readonly Commit: string;
  /** The first commit of its history. A shallow clone does not know it. */
  readonly Root?: string;
  /** Like `github.com/acme/shop`: without a scheme, credentials, a port or `.git`. */
  readonly Remotes: readonly string[];
}

export interface Checkout extends GitRepository {
  /** True if it has changed or untracked files. Absent if git did not tell. */
  readonly IsDirty?: boolean;
}

/** Where a client has read a project. A file's name is relative to the folder, or absolute. */
export interface ProjectSource {
  readonly Folder: string;
  /** Stays the same when the folder is renamed. */
  readonly FolderID?: string;
  /** Empty if one of them is a pipe or a URL. */
  readonly ComposeFiles: readonly string[];
  readonly EnvFiles: readonly string[];
}

/** Another stack in which a service has data, and has the name of one in the request. */
export interface Namesake {
  readonly Stack: string;
  readonly Service: string;
  readonly Repository?: GitRepository | undefined;
  readonly Source?: ProjectSource | undefined;
  /** As `Files` of the service's deploy. */
  readonly Files: readonly string[];
}

export interface SeenVolumes {
  /** The paths of the image's `VOLUME`. Absent if no node could read the image. */
  readonly Paths?: readonly string[];
  /** Absent if the service has no container, or its node did not answer. */
  readonly Container?: SeenContainer;
}

export interface SeenContainer {
  readonly TaskID: string;
  /** The names of its anonymous volumes, by path. */
  readonly Volumes: Readonly<Record<string, string>>;
}

/** Volumes that have data on a node. Those without a home get that node as their home. */
export interface FoundVolumes {
  readonly NodeID: string;
  readonly Names: readonly string[];
}

export type StackObjectKind = "network" | "secret" | "config" | "service";

export interface StackChange {
  readonly Kind: StackObjectKind;
  readonly ID: string;
  readonly Name: string;
  readonly Action: "create" | "update" | "remove" | "none";
}

export interface StackRemark {
  /** With `variables`, `Name` is the stack's. */
  readonly Kind: StackObjectKind | "variables";
  readonly Name: string;
  readonly Message: string;
  /** Absent for what no code decides on. */
  readonly Reason?: ErrorReason;
  /** True for a refusal that is about the caller's rights. */
  readonly IsDenied?: boolean;
  /** True for a refusal that only `guard=refuse` brings about. */
  readonly IsGuarded?: boolean;
}

export type MountOutcome = "goes-on" | "new" | "leaves" | "splits" | "adds-writer";

export interface MountReport {
  readonly Service: string;
  readonly Target: string;
  /** A volume's name, or a folder's path. With `leaves`, it is the one that has the earlier data. */
  readonly Storage: string;
  readonly Outcome: MountOutcome;
}

export interface StackResult {
  /** The names of the services that a deploy has started: stopped ones, and those without attempts. */
  readonly Started?: readonly string[];
  /** The stack's version after the deploy. */
  readonly Version?: number;
  /** The leader's time at a deploy. Its clock also gives tasks their `UpdatedAt`. */
  readonly DeployedAt?: string;
  /** Only for a `Check`: the git repository that has last deployed the stack, or left its volumes. */
  readonly Repository?: GitRepository | undefined;
  /** Only for a `Check`: that of the last deploy of one of these services. */
  readonly LastSource?: ProjectSource | undefined;
  /** Only for the `Check` of a new stack. */
  readonly Namesakes?: readonly Namesake[];
  readonly Changes: readonly StackChange[];
  /** What a wait must find running, by the service's id. Only for `Began` or `WithSpecs`. */
  readonly Specs?: Readonly<Record<string, ServiceSpec>>;
  /** What becomes of the data of the changed services, if they have any. */
  readonly Mounts?: readonly MountReport[];
  /** What the rules have found, and what Skep has altered. `Warnings` and `Refusals` have their texts. */
  readonly Findings?: readonly Finding[];
  readonly Warnings: readonly StackRemark[];
  /** Only a `Check` has any, for all objects at once. A deploy fails with them instead. */
  readonly Refusals: readonly StackRemark[];
}

/** A rollback with this as `Undoes` takes back that deploy or nothing. */
export interface OwnDeploy {
  readonly Version: number;
  readonly Began: CommandStart;
}

export const MAX_CHANGE_WAIT_MS = 10_000;

/** The answer to `POST /skep/v1/stacks/NAME/rollback`, which takes `To` and `WithSpecs`. */
export interface StackRollback extends StackResult {
  /** The version that runs again. */
  readonly To: number;
  /** The names of the stack's variables that go back too. */
  readonly Variables?: readonly string[];
  /** Only in the answer to a GET, which changes nothing: what the rollback would change. */
  readonly Difference?: readonly ServiceDifference[];
  /** Only in the answer to a GET: stands for the state of the stack that was checked. */
  readonly Basis?: string;
}

/** `found`: the stack ran before Skep kept a version of it. */
export type StackVersionOrigin = "deploy" | "rollback" | "other-commands" | "found";

/** A row of `GET /skep/v1/stacks/NAME/history`. */
export interface StackVersionReport {
  readonly Version: number;
  readonly CreatedAt: string;
  readonly Cause: string;
  /** The cause as a value. */
  readonly Origin?: StackVersionOrigin;
  readonly Client: string;
  readonly Changes: readonly string[];
  /** Of the git checkout that it was deployed from. A rollback has those of its target. */
  readonly Commit?: string;
  readonly IsDirty?: boolean;
}

/** A version that has come up, for `--images-from`. */
export interface StackImages extends Pick<StackVersionReport, "Version" | "Commit" | "IsDirty"> {
  readonly Stack: string;
  readonly Services: readonly ServiceSpec[];
}

/** Like "3f2a9c1 with changes". Empty for a version without a commit. */
export function commitText({ Commit, IsDirty }: Partial<Checkout>): string {
  return Commit === undefined ? "" : `${Commit.slice(0, 7)}${IsDirty ? " with changes" : ""}`;
}

/** A row of `GET /skep/v1/stacks`. */
export interface StackSummary {
  readonly Name: string;
  /** These two are absent while the managers keep no versions. */
  readonly Version?: number;
  readonly UpdatedAt?: string;
}

/** Words the refusals of a deploy or a rollback as one error. */
export function refusalText(stack: string, refusals: readonly StackRemark[]): string {
  const lines = refusals.map(({ Kind, Name, Message }) => `  ${Kind} ${Name}: ${Message}`);
  return [`stack ${stack} was refused, and nothing has changed:`, ...lines].join("\n");
}
