/** Finds what a name means to the commands that refuse a name with two meanings. */

import type { ApiService } from "../../../shared/domain/api/api-types.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { matchService } from "../../api/find-named.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";
import type { Project } from "../read/model.ts";
import { servicesCalled } from "./project-names.ts";

export interface NamedService {
  /** The cluster's name: `shop_db`. */
  readonly name: string;
  /** The file's name, if the project has the service: `db`. */
  readonly key: string | undefined;
  /** Undefined if only the file has the service. */
  readonly service: ApiService | undefined;
}

/**
 * Returns the service with this full name or whole id, or that the project calls so. The start of
 * an id is no name here: `db` would be one of some service's sooner or later.
 */
export async function serviceMeanings(
  context: CliContext,
  project: Project | undefined,
  name: string,
): Promise<readonly NamedService[]> {
  const find = async (full: string): Promise<ApiService | undefined> =>
    (await matchService(context, full)).whole;
  const keyOf = (full: string): string | undefined =>
    Object.keys(project?.services ?? {}).find((key) => `${project?.name}_${key}` === full);
  const direct = await find(name);
  const full = direct?.Spec.Name ?? name;
  const isKnown = direct !== undefined || keyOf(full) !== undefined;
  const meanings = isKnown ? [{ name: full, key: keyOf(full), service: direct }] : [];
  for (const one of project === undefined ? [] : servicesCalled(project, name)) {
    if (one.name !== full) meanings.push({ ...one, service: await find(one.name) });
  }
  return meanings;
}

/** Refuses a name that means no service, or two. */
export async function oneService(
  context: CliContext,
  project: Project | undefined,
  name: string,
): Promise<NamedService> {
  const meanings = await serviceMeanings(context, project, name);
  const [only] = meanings;
  if (only === undefined) throw unknownName(project, "service", name);
  if (meanings.length === 1) return only;
  throw twoMeanings(name, meanings.map(meaningText));
}

/** Names a service, and says how to type it so that it has one meaning. */
export function meaningText({ name, key, service }: NamedService): string {
  return key === undefined && service !== undefined
    ? `the service ${name}, which is not the project's (type its id, ${service.ID})`
    : `the project's service ${key} (type ${name})`;
}

export function twoMeanings(name: string, meanings: readonly string[]): CliError {
  const choice = meanings.join(", or ");
  const message = `${escapedLine(name)} could mean ${choice}. Nothing was changed`;
  return new CliError(EXIT.failed, message);
}

export function unknownName(project: Project | undefined, what: string, name: string): CliError {
  const next =
    project === undefined
      ? "`skep service ls` lists the services"
      : `The project ${project.name} has ${Object.keys(project.services ?? {}).join(", ")}`;
  return new CliError(EXIT.notFound, `there is no ${what} ${escapedLine(name)}. ${next}`);
}
