/** Lists the files under a project's `configs:`, and rewrites a stack so that some are secrets. */

import { join } from "node:path/posix";
import type { StackSpec } from "../../../shared/domain/api/stack.ts";
import type { ConfigReference, SecretReference, ServiceSpec } from "../../../shared/domain/spec.ts";
import { ownFiles } from "../convert/files.ts";
import { fullName } from "../convert/scope.ts";
import type { Project as ComposeProject } from "../read/model.ts";
import type { ConfigFile, Project } from "./facts.ts";
import { configName } from "./travelling-files.ts";

export function configFilesOf(project: ComposeProject): readonly ConfigFile[] {
  return ownFiles(project, "configs").flatMap(([key, config]) =>
    config.file === undefined
      ? []
      : { key, name: fullName(project, key, config), path: config.file },
  );
}

/** The config's own name may be that of another secret. */
export function secretNameOf(project: Pick<Project, "stack" | "folder">, config: string): string {
  const prefix = `${project.stack}_`;
  const key = config.startsWith(prefix) ? config.slice(prefix.length) : config;
  return configName(project, join(project.folder, key), `\0config ${config}`);
}

/** @param names of the configs that become secrets */
export function asSecrets(
  project: Project,
  spec: StackSpec,
  names: ReadonlySet<string>,
): StackSpec {
  if (names.size === 0) return spec;
  const secrets = spec.Configs.flatMap(({ Name = "", ...config }) =>
    names.has(Name) ? { ...config, Name: secretNameOf(project, Name) } : [],
  );
  return {
    ...spec,
    Secrets: [...spec.Secrets, ...secrets],
    Configs: spec.Configs.filter(({ Name = "" }) => !names.has(Name)),
    Services: spec.Services.map((service) => withSecretReferences(project, service, names)),
  };
}

function withSecretReferences(
  project: Project,
  service: ServiceSpec,
  names: ReadonlySet<string>,
): ServiceSpec {
  const { Configs = [], Secrets = [], ...container } = service.TaskTemplate?.ContainerSpec ?? {};
  const isMoved = ({ ConfigName = "" }: ConfigReference): boolean => names.has(ConfigName);
  if (!Configs.some(isMoved)) return service;
  // A relative target of a config begins at the root, and one of a secret at /run/secrets.
  const moved = Configs.filter(isMoved).map(
    ({ ConfigName = "", File }): SecretReference => ({
      SecretName: secretNameOf(project, ConfigName),
      File: { ...File, Name: join("/", File?.Name ?? "") },
    }),
  );
  const kept = Configs.filter((reference) => !isMoved(reference));
  const ContainerSpec = {
    ...container,
    Secrets: [...Secrets, ...moved],
    ...(kept.length > 0 && { Configs: kept }),
  };
  return { ...service, TaskTemplate: { ...service.TaskTemplate, ContainerSpec } };
}
