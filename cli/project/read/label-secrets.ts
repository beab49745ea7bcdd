/** Compose leaves out the secrets that no service mounts, but a label may name such a secret. */

import type { Label } from "../../../shared/domain/labels/service-labels.ts";
import { PROMQL_SECRET, REDIS_SECRET } from "../../../shared/features/autoscale/secret-labels.ts";
import { TLS_LABEL } from "../../../shared/features/sites/labels.ts";
import { AUTH_LABEL } from "../../../shared/features/sites/rule-labels.ts";
import { SECRET_LABELS } from "../../../shared/features/volume-backups/backup-secrets.ts";
import { bareText } from "../../../shared/util/typed-text.ts";
import type { Project, Service } from "./model.ts";

/** The value of each is the name of a secret. */
const LABELS: readonly Pick<Label<string>, "name" | "parse" | "respell">[] = [
  TLS_LABEL,
  AUTH_LABEL,
  REDIS_SECRET,
  PROMQL_SECRET,
  ...Object.values(SECRET_LABELS),
];

export function labelSecretsIn({ services = {} }: Project): readonly string[] {
  return Object.values(services).flatMap(({ labels, deploy }) =>
    LABELS.flatMap(({ name, parse, respell }) => {
      const typed = bareText(deploy?.labels?.[name] ?? labels?.[name] ?? "");
      const text = respell?.(typed) ?? typed;
      return (typeof text === "string" ? parse(text) : undefined) ?? [];
    }),
  );
}

/** @param whole the same project with all that its files declare */
export function withLabelSecrets(project: Project, whole: Project): Project {
  const named = labelSecretsIn(project);
  const needed = Object.entries(whole.secrets ?? {}).filter(
    ([key, { name = key }]) => named.includes(key) || named.includes(name),
  );
  return { ...project, secrets: { ...Object.fromEntries(needed), ...project.secrets } };
}

/** Compose keeps the secrets that only builds mount. They stay on the machine that deploys. */
export function withoutBuildSecrets<Given extends Project>(project: Given): Given {
  const services = Object.values(project.services ?? {});
  const keysIn = (users: readonly Pick<Service, "secrets">[]): readonly string[] =>
    users.flatMap(({ secrets = [] }) => secrets.map(({ source }) => source));
  const ofBuilds = keysIn(services.flatMap(({ build }) => build ?? []));
  if (ofBuilds.length === 0) return project;
  const ofTasks = keysIn(services.flatMap((one) => [one, ...(one.pre_start ?? [])]));
  const named = labelSecretsIn(project);
  const kept = Object.entries(project.secrets ?? {}).filter(
    ([key, { name = key }]) =>
      !ofBuilds.includes(key) || [...ofTasks, ...named].includes(key) || named.includes(name),
  );
  return { ...project, secrets: Object.fromEntries(kept) };
}
