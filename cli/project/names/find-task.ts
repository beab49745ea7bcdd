/** Chooses the task that a command reaches when it gets a service's name. */

import type { ApiService, ApiTask } from "../../../shared/domain/api/api-types.ts";
import { stoppedText } from "../../../shared/domain/specs/stopped.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { matchService } from "../../api/find-named.ts";
import { isKnownLimited } from "../../api/is-limited.ts";
import { CliError, EXIT, RefusalError } from "../../base/exit.ts";
import { type CliContext, filtersQuery } from "../../context/context.ts";
import { deployedService } from "./named-services.ts";
import { taskCalled } from "./project-names.ts";
import { folderProject, mayHaveProject } from "./read-project-driver.ts";

/** A whole id of a task or a container, or a task's name that ends in its id. */
const WHOLE_ID = /(?:^|\.)[a-z\d]{25}$|^[a-f\d]{64}$/;
const ID_PREFIX = /^[a-z\d]{1,24}$/;

/** @returns a task's id for a service, else the name as it is */
export async function findTask(context: CliContext, name: string): Promise<string> {
  const api = context.api();
  const service = await findService(context, name, true);
  if (typeof service === "string") return service;
  const filters = filtersQuery([`service=${service.ID}`, "desired-state=running"]);
  const tasks = await api.call("/tasks", { query: { filters } });
  const running = tasks
    .filter(({ Status }) => Status.State === "running")
    .sort((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0));
  const first =
    running.find(({ Status }) => !Status.Err) ?? (await firstReachable(context, running));
  if (first === undefined) {
    throw new CliError(
      EXIT.unavailable,
      service.SkepStoppedAt === undefined
        ? `service ${name} has no running task. \`${sh`skep why ${name}`}\` says why`
        : stoppedText(service.Spec.Name),
    );
  }
  return first.ID;
}

/** A running task has an error while its node is down, but also while its update waits. */
async function firstReachable(
  { api }: CliContext,
  tasks: readonly ApiTask[],
): Promise<ApiTask | undefined> {
  if (tasks.length === 0) return undefined;
  const nodes = await api().call("/nodes");
  const down = new Set(nodes.filter(({ Status }) => Status.State === "down").map(({ ID }) => ID));
  return tasks.find(({ NodeID = "" }) => !down.has(NodeID));
}

/** Translates a name of this folder's Compose file, and returns any other name as it is. */
export async function fullTaskName(context: CliContext, name: string): Promise<string> {
  const found = mayHaveProject() ? await findService(context, name, false) : name;
  return typeof found === "string" ? found : (found.Spec.Name ?? name);
}

/** Returns the service that a name means, or else the name of a task or container. */
async function findService(
  context: CliContext,
  name: string,
  takesContainers: boolean,
): Promise<ApiService | string> {
  const [{ whole, loosely }, hasEngine] = await Promise.all([
    matchService(context, name),
    takesContainers && isKnownLimited(context).then((isLimited) => !isLimited),
  ]);
  if (whole !== undefined) return whole;
  // Without a project, only what may begin an id has a second meaning.
  if (!mayHaveProject() && !ID_PREFIX.test(name)) return loosely() ?? name;
  if (await isFullTaskName(context, name)) return name;
  if (hasEngine && (await isContainerName(context, name))) return name;
  const project = await folderProject(context);
  const own = project && taskCalled(project, name);
  if (own === undefined) return loosely() ?? name;
  const service = await deployedService(context, own.name);
  // A global service has no slots, and Compose's only container has the number 1.
  const hasSlots = service.Spec.Mode?.Global === undefined;
  return own.slot !== undefined && hasSlots ? `${own.name}.${own.slot}` : service;
}

/** True for a whole id, and for `SERVICE.SLOT` with a service's full name. */
async function isFullTaskName(context: CliContext, name: string): Promise<boolean> {
  if (WHOLE_ID.test(name)) return true;
  const [, stem] = /^(.+)\.\d+$/.exec(name) ?? [];
  return stem !== undefined && (await matchService(context, stem)).whole !== undefined;
}

async function isContainerName({ api }: CliContext, name: string): Promise<boolean> {
  const filters = filtersQuery([`name=^/?${name.replace(/[^\w-]/g, ".")}$`]);
  type Listed = readonly { readonly Names?: readonly string[] }[];
  const listing = api().call<Listed>("/containers/json", { query: { filters } });
  const running = await listing.catch((error: unknown) => {
    // A node without an engine refuses the call, and has no containers.
    if (error instanceof RefusalError) return [];
    throw error;
  });
  return running.some(({ Names = [] }) => Names.includes(`/${name}`));
}
