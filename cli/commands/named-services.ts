/** Finds the services that a command's arguments name. */

import { escapedLine } from "../../shared/util/plain-text.ts";
import type { CliContext } from "../context.ts";
import { CliError, EXIT } from "../exit.ts";
import { listMembers } from "../features/stacks/stack-api.ts";
import type { ApiService } from "./api-types.ts";

/** A name means the service of that name, else a stack, else the service whose id begins with it. */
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

async function servicesOf(context: CliContext, name: string): Promise<readonly ApiService[]> {
  const service = await context.api().find<ApiService>(`/services/${encodeURIComponent(name)}`);
  if (service?.Spec.Name === name) return [service];
  const members = await listMembers<ApiService>(context, "service", name);
  if (members.length > 0) return members;
  if (service !== undefined) return [service];
  const message = `there is no service or stack ${escapedLine(name)}. \`skep service ls\` lists the services`;
  throw new CliError(EXIT.notFound, message);
}
