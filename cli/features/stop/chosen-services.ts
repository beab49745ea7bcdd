/** Finds the services that the arguments of `skep stop`, `start`, `restart` and `scale` mean. */

import type { ApiService } from "../../../shared/domain/api/api-types.ts";
import { isInStack } from "../../../shared/domain/labels/service-labels.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { listMembers } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";
import {
  meaningText,
  serviceMeanings,
  twoMeanings,
  unknownName,
} from "../../project/names/meanings.ts";
import {
  chosenStack,
  type ProjectChoice,
  projectForNames,
} from "../../project/names/read-project-driver.ts";
import type { Project } from "../../project/read/model.ts";

type NameKind = "service" | "service or stack";

export interface Chosen {
  readonly services: readonly ApiService[];
  /** The ids of those that were named one by one, and not as a part of their stack. */
  readonly named: readonly string[];
}

/** Without names, returns the project's whole stack. */
export async function chooseServices(
  context: CliContext,
  names: readonly string[],
  choice: ProjectChoice,
): Promise<Chosen> {
  if (names.length === 0) {
    const stack = await chosenStack(context, choice);
    const services = await listMembers(context, "service", stack);
    if (services.length > 0) return { services, named: [] };
    const message = `stack ${escapedLine(stack)} has no services. \`skep stack ls\` lists the stacks`;
    throw new CliError(EXIT.notFound, message);
  }
  const all = await chooseEach(context, names, choice, "service or stack");
  const services = new Map(all.flatMap((one) => one.services).map((one) => [one.ID, one]));
  return { services: [...services.values()], named: all.flatMap(({ named }) => named) };
}

/** Returns what each name means. */
export async function chooseEach(
  context: CliContext,
  names: readonly string[],
  choice: ProjectChoice,
  kind: NameKind,
): Promise<readonly Chosen[]> {
  if (names.includes(""))
    throw new CliError(EXIT.failed, "a name is empty. Is one of the shell's variables not set?");
  const { project, unreadable } = await projectForNames(context, choice);
  const all: Chosen[] = [];
  for (const name of names) {
    const chosen = await meaningOf(context, project, name, choice, kind);
    if (unreadable !== undefined && !isPlain(name, chosen)) {
      const next = "Type a full name with its stack's, an id, or -p STACK";
      throw new CliError(
        EXIT.failed,
        `${unreadable}\n${escapedLine(name)} may be one of its services. ${next}`,
      );
    }
    all.push(chosen);
  }
  return all;
}

/** True if no project could mean another service by this name. */
function isPlain(name: string, { services: [service], named }: Chosen): boolean {
  return named.length > 0 && (service?.ID === name || isInStack(service?.Spec ?? {}));
}

async function meaningOf(
  context: CliContext,
  project: Project | undefined,
  name: string,
  { file, projectName }: ProjectChoice,
  kind: NameKind,
): Promise<Chosen> {
  // Whoever names a project with a flag means its services.
  const isNamedByFlag = file !== undefined || projectName !== undefined;
  const any = await serviceMeanings(context, project, name);
  const meanings = isNamedByFlag ? any.filter(({ key }) => key !== undefined) : any;
  const mayBeStack = !isNamedByFlag && kind !== "service";
  const members = mayBeStack ? await listMembers(context, "service", name) : [];
  const [only] = meanings;
  // A stack of one service may have that service's name, which then means the same twice.
  const isOther = members.some(({ ID }) => ID !== only?.service?.ID);
  const texts = [...meanings.map(meaningText), ...(isOther ? [`the stack (type -p ${name})`] : [])];
  if (texts.length > 1) throw twoMeanings(name, texts);
  if (only?.service !== undefined) return { services: [only.service], named: [only.service.ID] };
  if (members.length > 0) return { services: members, named: [] };
  if (only === undefined) throw unknownName(project, kind, name);
  const message = `the project's service ${only.name} is not deployed. \`skep up\` deploys it`;
  throw new CliError(EXIT.notFound, message);
}
