/** The fields of a Compose file that `docker stack deploy` takes, as in its schema 3.13. */
import { isUnset } from "../../../../project/table/field.ts";

export type KeptFields = Readonly<Record<string, unknown>>;

/**
 * `all` keeps a value as it is, `none` drops one without a word, and `number` reads text. Lists apply
 * to each item, and `*` to every name.
 */
type Rule = "all" | "none" | "number" | "octal" | Rules;
interface Rules {
  readonly [field: string]: Rule;
}

const fields = (rule: Rule, names: string): Rules =>
  Object.fromEntries(names.split(" ").map((name) => [name, rule]));

const FILES: Rules = { ...fields("all", "source target uid gid"), mode: "octal" };
const CHANGES = fields("all", "parallelism delay failure_action monitor max_failure_ratio order");
const OBJECT = fields("all", "name external labels driver driver_opts");

const SERVICE: Rules = {
  ...fields(
    "all",
    "cap_add cap_drop command credential_spec dns dns_search entrypoint environment extra_hosts " +
      "hostname image init isolation labels logging oom_score_adj read_only stdin_open " +
      "stop_grace_period stop_signal sysctls tmpfs tty ulimits user working_dir",
  ),
  // Either `deploy` has them by now, or they mean nothing in a cluster.
  ...fields(
    "none",
    "build cpus depends_on develop env_file expose mem_limit mem_reservation network_mode " +
      "pids_limit platform profiles pull_policy restart scale volumes_from",
  ),
  configs: FILES,
  secrets: FILES,
  healthcheck: fields("all", "disable interval retries test timeout start_period start_interval"),
  networks: { "*": fields("all", "aliases driver_opts ipv4_address ipv6_address") },
  ports: { ...fields("all", "mode target published protocol"), ...fields("none", "name") },
  volumes: {
    ...fields("all", "type source target read_only consistency"),
    bind: { propagation: "all", create_host_path: "none" },
    volume: { nocopy: "all" },
    tmpfs: { size: "number" },
  },
  deploy: {
    ...fields("all", "mode endpoint_mode replicas labels"),
    update_config: CHANGES,
    rollback_config: CHANGES,
    restart_policy: fields("all", "condition delay max_attempts window"),
    placement: fields("all", "constraints preferences max_replicas_per_node"),
    resources: {
      limits: fields("all", "cpus memory pids"),
      reservations: fields("all", "cpus memory generic_resources"),
    },
  },
};

type Kind = "service" | "networks" | "volumes" | "secrets" | "configs";

export const KEPT: Readonly<Record<Kind, Rules>> = {
  service: SERVICE,
  networks: {
    ...OBJECT,
    ...fields("all", "internal attachable"),
    ipam: { driver: "all", config: { subnet: "all" } },
  },
  volumes: OBJECT,
  secrets: { ...OBJECT, ...fields("all", "file template_driver"), environment: "none" },
  configs: {
    ...OBJECT,
    ...fields("all", "file template_driver"),
    content: "none",
    environment: "none",
  },
};

/** Drops empty values too, because Compose prints what was never set. */
export function keep(value: unknown, rule: Rule, at: string, lacks: string[]): unknown {
  if (isUnset(value) || rule === "none") return undefined;
  if (rule === "all") return value;
  if (rule === "number") return Number(value);
  if (rule === "octal") return typeof value === "string" ? Number.parseInt(value, 8) : value;
  if (Array.isArray(value)) return value.map((item) => keep(item, rule, at, lacks));
  const kept: Record<string, unknown> = {};
  for (const [name, inner] of Object.entries(value as KeptFields)) {
    const path = `${at}.${name}`;
    const { [name]: own, "*": any } = rule;
    // A network without options is still a network.
    if (any !== undefined) kept[name] = keep(inner, any, path, lacks) ?? null;
    else if (own !== undefined) kept[name] = keep(inner, own, path, lacks);
    else if (!isUnset(inner) && !name.startsWith("x-")) lacks.push(path);
  }
  return Object.values(kept).every((one) => one === undefined) ? undefined : kept;
}
