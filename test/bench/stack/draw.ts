/** Draws an ordinary stack from a seed, and writes it as a stack file. */
import { stringify } from "yaml";
import { seededRng } from "../../../shared/util/rng.ts";
import { WEB_IMAGE } from "../../lib/engine.ts";

export interface Service {
  readonly name: string;
  readonly replicas: number;
  readonly networks: readonly string[];
  readonly volume?: string;
  readonly port?: number;
  readonly reads?: "secrets" | "configs";
}

export interface Stack {
  readonly name: string;
  readonly services: readonly Service[];
}

const FIRST_PORT = 8100;
export const WITH_DATA = ["sh", "-c", "date >>/data/starts && exec /bin/httpd -f -p 8080"];

/** An application has six services and 12 tasks, three networks, two volumes and a port. */
export function drawStack(name: string, seed: number, applications: number): Stack {
  const { below } = seededRng(seed);
  const services = Array.from({ length: applications }, (_, at): readonly Service[] => {
    const [front, back, jobs] = ["front", "back", "jobs"].map((one) => `${one}${at}`);
    const replicas = [1, 1, 1, 1];
    for (let left = 6; left > 0; left--) replicas[below(4)] += 1;
    const [web, api, worker, mailer] = replicas;
    const either = (): string => [back, jobs][below(2)];
    return [
      { name: "db", replicas: 1, networks: [back], volume: `db${at}`, reads: "secrets" },
      { name: "cache", replicas: 1, networks: [either()], volume: `cache${at}` },
      { name: "web", replicas: web, networks: [front], port: FIRST_PORT + at, reads: "configs" },
      { name: "api", replicas: api, networks: [front, back], reads: "secrets" },
      { name: "worker", replicas: worker, networks: [...new Set([jobs, either()])] },
      { name: "mailer", replicas: mailer, networks: [either()] },
    ].map((one) => ({ ...one, name: `${one.name}${at}` }) as Service);
  });
  return { name, services: services.flat() };
}

export function countTasks({ services }: Stack): number {
  return services.reduce((sum, { replicas }) => sum + replicas, 0);
}

/** The secret and the config are read from the file `text`. */
export function stackFile({ services }: Stack, version: number): string {
  const declared = (names: readonly string[]) => Object.fromEntries(names.map((one) => [one, {}]));
  const entries = services.map(({ name, replicas, networks, volume, port, reads }) => [
    name,
    {
      image: WEB_IMAGE,
      command: volume && WITH_DATA,
      environment: { VERSION: String(version) },
      networks,
      volumes: volume && [`${volume}:/data`],
      ports: port && [`${port}:8080`],
      ...(reads && { [reads]: ["text"] }),
      deploy: { replicas, restart_policy: { delay: "0s" } },
    },
  ]);
  return stringify({
    services: Object.fromEntries(entries),
    networks: declared(services.flatMap(({ networks }) => networks)),
    volumes: declared(services.flatMap(({ volume }) => volume ?? [])),
    secrets: { text: { file: "text" } },
    configs: { text: { file: "text" } },
  });
}
