/** Reads what `docker compose config` prints, and evens out the differences of its versions. */
import type { Project, Service } from "./model.ts";

/** Compose doubles each `$`, so that its output could be read again. */
export function parsePrinted<Document = Project>(printed: string): Document {
  return JSON.parse(printed.replaceAll("$$", () => "$")) as Document;
}

/** Lists the variables of which Compose has warned, because they have neither a value nor a default. */
export function unsetIn(warnings: string): readonly string[] {
  const warned = [...warnings.matchAll(/The \\?"(\w+)\\?" variable is not set/g)];
  return warned.map(([, name = ""]) => name);
}

/**
 * A project whose printed form shows how Compose writes a bind that makes its folder, and the
 * values that Compose has for these variables.
 */
export function probeFor(variables: readonly string[]): string {
  const values = variables.map((name) => [name, `\${${name}+=}\${${name}-}`]);
  return JSON.stringify({
    name: "probe",
    services: { probe: { image: "probe", volumes: ["/probe:/probe"] } },
    "x-variables": Object.fromEntries(values),
  });
}

export interface Probed {
  /** Those that are set. */
  readonly variables: ReadonlyMap<string, string>;
  /** Compose 2 leaves out `create_host_path: false`, and Compose 5 `create_host_path: true`. */
  readonly createsUnlessSaid: boolean;
}

export function parseProbe(printed: string): Probed {
  const probe = parsePrinted<Project & { "x-variables"?: Record<string, string> }>(printed);
  const set = Object.entries(probe["x-variables"] ?? {}).filter(([, value]) => value !== "");
  return {
    variables: new Map(set.map(([name, value]) => [name, value.slice(1)])),
    createsUnlessSaid: probe.services?.["probe"]?.volumes?.[0]?.bind?.create_host_path !== true,
  };
}

/** False if the project itself shows what a probe would, or has no bind that depends on it. */
export function dependsOnVersion({ services = {} }: Project): boolean {
  const said = Object.values(services)
    .flatMap(({ volumes = [] }) => volumes)
    .flatMap(({ bind }) => (bind ? [bind.create_host_path] : []));
  return said.includes(undefined) && !said.includes(true);
}

/** Returns the project as model.ts describes it. */
export function evenedOut(project: Project, { createsUnlessSaid }: Probed): Project {
  const even = (service: Service): Service => {
    const volumes = service.volumes?.map((use) =>
      use.bind && createsUnlessSaid
        ? { ...use, bind: { create_host_path: true, ...use.bind } }
        : use,
    );
    // Compose prints these three names with capitals.
    const limits = JSON.stringify(service.blkio_config)?.replaceAll(
      /"(?:Path|Rate|Weight)":/g,
      (key) => key.toLowerCase(),
    );
    return {
      ...service,
      ...(volumes && { volumes }),
      ...(limits && { blkio_config: JSON.parse(limits) }),
    };
  };
  const services = Object.entries(project.services ?? {}).map(([name, one]) => [name, even(one)]);
  return { ...project, services: Object.fromEntries(services) };
}
