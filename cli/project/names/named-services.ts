/** Finds the services that a command's arguments name. */

import type { ApiService } from "../../../shared/domain/api/api-types.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { matchService } from "../../api/find-named.ts";
import { listMembers } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";
import { servicesCalled } from "./project-names.ts";
import { folderProject } from "./read-project-driver.ts";

/**
 * A name means the service of that name or id, else a stack, else the service that this folder's Compose
 * file calls so, else the service whose id begins with it.
 */
export async function namedServices(
  context: CliContext,
  names: readonly string[],
): Promise<readonly ApiService[]> {
  const found = new Map<string, ApiService>();
  for (const name of names) {
    for (const service of await servicesOf(context, name)) found.set(service.ID, service);
  }
  return [...found.values()];
}

/** The cluster's name of the service that this folder's Compose file calls `name`, deployed or not. */
export async function projectServiceName(
  context: CliContext,
  name: string,
): Promise<string | undefined> {
  const project = await folderProject(context);
  return project && servicesCalled(project, name)[0]?.name;
}

/** Takes a name of this folder's Compose file too. The cluster's service of that very name comes first. */
export async function fullServiceName(context: CliContext, name: string): Promise<string> {
  if ((await matchService(context, name)).whole !== undefined) return name;
  return (await projectServiceName(context, name)) ?? name;
}

/** Returns a service of the project by its full name, or says that it is not deployed. */
export async function deployedService(context: CliContext, name: string): Promise<ApiService> {
  const { whole } = await matchService(context, name);
  if (whole !== undefined) return whole;
  const message = `the project's service ${name} is not deployed. \`skep up\` deploys it`;
  throw new CliError(EXIT.notFound, message);
}

async function servicesOf(context: CliContext, name: string): Promise<readonly ApiService[]> {
  const { whole, loosely } = await matchService(context, name);
  if (whole !== undefined) return [whole];
  const members = await listMembers(context, "service", name);
  if (members.length > 0) return members;
  const own = await projectServiceName(context, name);
  if (own !== undefined) return [await deployedService(context, own)];
  const service = loosely();
  if (service !== undefined) return [service];
  const next = "`skep service ls` lists the services";
  const message = `there is no service or stack ${escapedLine(name)}. ${next}`;
  throw new CliError(EXIT.notFound, message);
}
