/**
 * Turns each step of Compose's `pre_start` into a job that its service waits for. The start order
 * then runs the steps once, in their order, and again before each update that replaces tasks.
 */
import { createHash } from "node:crypto";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import {
  STEP_LABEL,
  STEPS_DIGEST_LABEL,
  stepName,
} from "../../../shared/domain/labels/step-label.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { Project, Service, Step } from "../read/model.ts";
import type { Remark } from "../remark.ts";
import { hasSeveralTasks } from "./lifecycle.ts";
import { imageOf } from "./scope.ts";

const COMPLETED = { condition: "service_completed_successfully" };

/**
 * Compose 5.5 gives a step no more than the service's image, variables, mounts and networks. A later
 * one prints the fields that a step inherits as the step's own.
 */
const INHERITED = [
  ...["environment", "secrets", "configs", "network_mode", "extra_hosts", "dns", "dns_opt"],
  ...["dns_search", "logging", "platform", "depends_on"],
] as const;

export function withSteps(project: Project): {
  readonly project: Project;
  readonly remarks: readonly Remark[];
} {
  const { services = {} } = project;
  const remarks: Remark[] = [];
  const entries = Object.entries(services).flatMap(([name, { pre_start = [], ...service }]) => {
    const isOff = (service.deploy?.replicas ?? service.scale) === 0;
    const steps = (isOff ? [] : pre_start).map((step, at): [string, Service] => {
      const path = ["services", name, "pre_start", at];
      const own = stepName(name, at + 1);
      if (step.per_replica === true) {
        const message = "a step runs once for all replicas. Put the command into the entrypoint";
        remarks.push({ verdict: "refused", path: [...path, "per_replica"], message });
      }
      if (Object.hasOwn(services, own)) {
        const message = `the step needs the name ${own}. Rename that service`;
        remarks.push({ verdict: "refused", path, message });
      }
      const job = jobOf(
        project,
        name,
        { ...service, image: imageOf(project, name, service) },
        step,
      );
      return [own, at === 0 ? job : { ...job, depends_on: { [stepName(name, at)]: COMPLETED } }];
    });
    const [last] = steps.at(-1) ?? [];
    if (last === undefined) return [[name, service] as const];
    // A step gives a named volume a home, which all replicas then share.
    const isOnEachNode = ({ type }: { readonly type?: string }): boolean =>
      type !== "volume" || service.deploy?.mode === "global";
    const written = service.volumes?.filter((one) => one.source && !one.read_only);
    if (hasSeveralTasks(service) && written?.some(isOnEachNode)) {
      const message = "a step runs once, so it prepares only the volumes and folders of one node";
      remarks.push({ verdict: "notice", path: ["services", name, "pre_start"], message });
    }
    const digest = createHash("sha256").update(JSON.stringify(pre_start)).digest("hex");
    const labels = { ...service.labels, [STEPS_DIGEST_LABEL]: digest.slice(0, 16) };
    const depends_on = { ...service.depends_on, [last]: COMPLETED };
    return [[name, { ...service, labels, depends_on }] as const, ...steps];
  });
  return { project: { ...project, services: Object.fromEntries(entries) }, remarks };
}

function jobOf(
  project: Project,
  name: string,
  service: Service,
  { per_replica, ...step }: Step,
): Service {
  const { volumes = [], volumes_from = [], networks = {}, deploy } = service;
  const inherited = Object.entries(service).filter(([key]) => INHERITED.some((one) => one === key));
  const mounts = [...volumes.filter(({ source }) => source), ...(step.volumes ?? [])];
  const hasAnonymous = volumes.some(({ type, source }) => type === "volume" && !source);
  // The step has its service's rules for the Docker socket and for volumes.
  const kept = Object.entries({ ...service.labels, ...deploy?.labels }).filter(
    ([label]) => label === LABELS.api.name || label === LABELS.volume.name,
  );
  const { constraints } = deploy?.placement ?? {};
  return {
    ...Object.fromEntries(inherited),
    ...step,
    image: step.image ?? service.image ?? "",
    environment: { ...service.environment, ...step.environment },
    volumes: [...new Map(mounts.map((one) => [one.target, one])).values()],
    volumes_from: [...volumes_from, ...(hasAnonymous && !hasSeveralTasks(service) ? [name] : [])],
    // A step has none of its service's names, addresses and routes.
    networks: Object.fromEntries(Object.keys(step.networks ?? networks).map((key) => [key, null])),
    labels: { [STEP_LABEL]: `${project.name}_${name}`, ...Object.fromEntries(kept) },
    // A newer image of the same name would run the step beside its unchanged service.
    pull_policy: "missing",
    healthcheck: { disable: true },
    restart: "no",
    deploy: { mode: "replicated-job", ...(constraints && { placement: { constraints } }) },
  };
}

/** A step with its service's image gets that very build or digest. */
export function withImagesOfOwners(
  project: Project,
  specs: readonly ServiceSpec[],
): readonly ServiceSpec[] {
  const owners = new Map<string | undefined, ServiceSpec | undefined>();
  for (const [name, service] of Object.entries(project.services ?? {})) {
    const image = imageOf(project, name, service);
    const owner = specs.find(({ Name }) => Name === `${project.name}_${name}`);
    for (const [at, step] of (service.pre_start ?? []).entries()) {
      if ((step.image ?? image) === image)
        owners.set(`${project.name}_${stepName(name, at + 1)}`, owner);
    }
  }
  return specs.map((spec) => {
    const theirs = owners.get(spec.Name)?.TaskTemplate;
    if (theirs === undefined) return spec;
    const { Image = "", Labels = {} } = theirs.ContainerSpec ?? {};
    const { ContainerSpec: own, Placement } = spec.TaskTemplate ?? {};
    const marks = Object.entries(Labels).filter(([name]) => name.startsWith("skep.image"));
    const ContainerSpec = {
      ...own,
      Image,
      Labels: { ...own?.Labels, ...Object.fromEntries(marks) },
    };
    const { Platforms } = theirs.Placement ?? {};
    const placed = Platforms && { Placement: { ...Placement, Platforms } };
    return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec, ...placed } };
  });
}
