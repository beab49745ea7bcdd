/**
 * Keeps a variable that a login has set from choosing the files or the images of somebody else's
 * deploy. That deploy would read them with its own rights, and the login could read them in a task.
 */

import { SELF_PATH } from "../../../../shared/features/access/api.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { CliContext } from "../../../context/context.ts";
import { IMAGE_LABEL } from "../../../project/convert/convert.ts";
import type { ClusterFacts } from "../../../project/convert/scope.ts";
import type { ResolvedProject } from "../../../project/read/project-driver.ts";
import type { Remark } from "../../../project/remark.ts";
import { namesBelow, type Templates } from "../../../project/variables/templates.ts";

type Place = readonly [path: readonly string[], written: unknown];

const PATH_FIELDS = ["volumes", "env_file", "label_file", "security_opt", "pre_start"];

export async function loginValueRemarks(
  context: CliContext,
  { project, stored }: ResolvedProject,
  { running }: ClusterFacts,
): Promise<readonly Remark[]> {
  if (stored === undefined || stored.logins.size === 0) return [];
  // A login's own deploy has shown that it may run the image.
  const isKnownImage = (key: string): boolean => {
    const { image, build } = project.services?.[key] ?? {};
    return build !== undefined || running.some(({ Labels }) => Labels?.[IMAGE_LABEL] === image);
  };
  const uses = placesIn(stored.templates, isKnownImage)
    .filter(([[kind, key = ""]]) => Object.hasOwn(Object(project)[kind ?? ""] ?? {}, key))
    .flatMap(([path, written]) => namesBelow(written).map((name) => ({ path, name })))
    .filter(({ name }) => stored.logins.has(name));
  if (uses.length === 0) return [];
  const self = await context.api().call(SELF_PATH);
  return uses.flatMap(({ path, name }): readonly Remark[] => {
    const login = stored.logins.get(name);
    if (self.Role !== "admin" && login === self.Name) return [];
    const look = sh`skep env ls -p ${project.name} --show-values`;
    const set = sh`skep env set -p ${project.name} --no-deploy ${name}`;
    const ahead = `An admin checks the value with \`${look}\`, and sets it again with \`${set}\``;
    const message = `the login ${login} has set ${name}, which chooses what this deploy reads. ${ahead}`;
    return [{ verdict: "refused", path, message }];
  });
}

/** Lists the fields that name a file or an image. */
function placesIn(templates: Templates, isKnownImage: (key: string) => boolean): readonly Place[] {
  const ofServices = Object.entries(templates.services ?? {}).flatMap(([key, service]) => {
    const written = service?.["build"];
    const { args, labels, tags, target, ...build } =
      typeof written === "string" ? { context: written } : Object(written);
    const steps = [service?.["pre_start"] ?? []].flat().map(Object);
    const pre_start = steps.map(({ image, volumes, env_file }) => [image, volumes, env_file]);
    const fields: Readonly<Record<string, unknown>> = { ...service, build, pre_start };
    return [...PATH_FIELDS, "build", ...(isKnownImage(key) ? [] : ["image"])].map(
      (field): Place => [["services", key, field], fields[field]],
    );
  });
  const ofObjects = (kind: "secrets" | "configs" | "volumes", field: string): readonly Place[] =>
    Object.entries(templates[kind] ?? {}).map(([key, one]) => [[kind, key, field], one?.[field]]);
  return [
    ...ofServices,
    ...ofObjects("secrets", "file"),
    ...ofObjects("configs", "file"),
    ...ofObjects("volumes", "driver_opts"),
  ];
}
