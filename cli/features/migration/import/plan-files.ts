/** Creates the Swarm's secrets and configs in Skep. */

import type { ApiFile, ApiService } from "../../../../shared/domain/api/api-types.ts";
import type { Labels } from "../../../../shared/domain/spec.ts";
import type { Remark } from "../swarm/obstacles.ts";
import { secretDataOf, unreadSecret } from "../swarm/unread.ts";
import { freeing, isUntouched, joined, type Plan, type Sides, type Step } from "./plan.ts";

/** Holds the id of the Swarm's object. No API shows a secret's data, so only this tells its source. */
const SOURCE_LABEL = "skep.migrate.source";

type Kind = "secret" | "config";

interface Source {
  readonly kind: Kind;
  readonly file: ApiFile;
  /** In base64. Undefined for a secret that could not be read. */
  readonly data: string | undefined;
}

export function planFiles(sides: Sides): Plan {
  const { swarm, hidden } = sides;
  const secrets = swarm.secrets.map((file): Source => {
    const data = secretDataOf(hidden, file);
    return { kind: "secret", file, data: data && Buffer.from(data).toString("base64") };
  });
  const configs = swarm.configs.map(
    (file): Source => ({ kind: "config", file, data: file.Spec.Data ?? "" }),
  );
  return joined([...secrets, ...configs].map((source) => planFile(sides, source)));
}

function planFile(sides: Sides, source: Source): Partial<Plan> {
  const { kind, file, data } = source;
  const { skep } = sides;
  const ours = skep[`${kind}s`].find(({ Spec }) => Spec.Name === file.Spec.Name);
  if (ours === undefined) return creation(source);
  const from = ours.Spec.Labels?.[SOURCE_LABEL];
  const users = skep.services.filter((service) => uses(service, kind, file.Spec.Name));
  const hasMoved = skep.migrating.some(
    (one) => !isUntouched(one) && users.some(({ ID }) => ID === one.ID),
  );
  // From its first move on, the file belongs to Skep, where a deploy may replace its labels.
  if (hasMoved && (from === undefined || from === file.ID)) return {};
  if (from === file.ID) return labelling(source, ours, "has new labels");
  const freed = freeing(skep, users);
  if (from === undefined) {
    const isSameKind = (ours.Spec.Templating?.Name ?? "") === (file.Spec.Templating?.Name ?? "");
    if (isSameKind && data === undefined) return labelling(source, ours, "taken as you gave it");
    if (isSameKind && data === ours.Spec.Data) return labelling(source, ours, "was there already");
    const text = isSameKind
      ? "is in Skep already, and does not come from the Swarm. Remove it there"
      : "is in Skep already, but only one of the two is a template. Remove it there";
    // Held services show that an import made the file, and that a deploy has replaced its labels.
    if (!freed?.length) return { left: [about(source, text)] };
  }
  if (freed === undefined) {
    const names = users.map(({ Spec }) => Spec.Name).join(", ");
    return { left: [about(source, `differs from Skep's ${kind} of that name, used by ${names}`)] };
  }
  const remove: Step = {
    ...about(source, "removed: it is not the one that the Swarm has"),
    path: `/${kind}s/${ours.ID}`,
    request: { method: "DELETE" },
  };
  return joined([{ steps: [...freed, remove] }, creation(source)]);
}

function creation(source: Source): Partial<Plan> {
  const { kind, file, data } = source;
  if (data === undefined) return { left: [unreadSecret(file)] };
  const { Name, Templating } = file.Spec;
  const body = { Name, Labels: labelsOf(file), Data: data, Templating };
  const request = { method: "POST", body } as const;
  return { steps: [{ ...about(source, "created"), path: `/${kind}s/create`, request }] };
}

function labelling(source: Source, ours: ApiFile, text: string): Partial<Plan> {
  const Labels = labelsOf(source.file);
  const sorted = (labels: Labels = {}): string => JSON.stringify(Object.entries(labels).sort());
  if (sorted(Labels) === sorted(ours.Spec.Labels)) return {};
  const query = { version: ours.Version.Index };
  const request = { method: "POST", query, body: { Name: ours.Spec.Name, Labels } } as const;
  return {
    steps: [{ ...about(source, text), path: `/${source.kind}s/${ours.ID}/update`, request }],
  };
}

function labelsOf({ ID, Spec }: ApiFile): Labels {
  return { ...Spec.Labels, [SOURCE_LABEL]: ID };
}

function about({ kind, file }: Source, text: string): Remark {
  return { kind, name: file.Spec.Name, text };
}

function uses({ Spec }: ApiService, kind: Kind, name: string): boolean {
  const { Secrets = [], Configs = [] } = Spec.TaskTemplate?.ContainerSpec ?? {};
  return kind === "secret"
    ? Secrets.some(({ SecretName }) => SecretName === name)
    : Configs.some(({ ConfigName }) => ConfigName === name);
}
