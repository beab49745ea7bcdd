/** Converts small projects, written as `docker compose config` prints them. */
import { expect } from "vitest";
import { convert } from "./convert/convert.ts";

const GPU_NODE = { architecture: "x86_64", hasGpu: true };

export function convertProject(project, { cluster = {}, ...others } = {}) {
  return convert({
    project: { name: "shop", ...project },
    folder: "/srv/shop",
    files: new Map(),
    variables: new Map(),
    cluster: { nodes: [GPU_NODE, GPU_NODE], running: [], ...cluster },
    startTimeoutMs: undefined,
    ...others,
  });
}

/** Converts a project whose first service is `web`. */
export function convertWeb(web, { services = {}, ...project } = {}, input = {}) {
  const all = { web: { image: "web", ...web }, ...services };
  const { spec, remarks } = convertProject({ ...project, services: all }, input);
  const [service] = spec.Services;
  return {
    spec,
    service,
    labels: service.Labels,
    task: service.TaskTemplate,
    container: service.TaskTemplate.ContainerSpec,
    engine: JSON.parse(service.Labels["skep.engine-options"] ?? "{}"),
    said: remarks.map(({ verdict, path, message }) => `${verdict} ${path.join(".")}: ${message}`),
  };
}

export const saying = (pattern) => [expect.stringMatching(pattern)];
export const running = (spec) => ({ cluster: { running: [{ Name: "shop_web", ...spec }] } });
