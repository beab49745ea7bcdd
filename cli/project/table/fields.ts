/**
 * Every field of the Compose specification, and what a cluster does with it. The test beside this
 * file holds the table against the specification, and docs/reference/compose.md is made from it.
 */
import {
  APPLIED,
  all,
  appliedSo,
  eachNamed,
  type Field,
  type Fields,
  lost,
  noEffect,
  RESOLVED,
  within,
} from "./field.ts";

const applied = (names: string): Fields => all(APPLIED, names);

const FOR_WINDOWS = noEffect("it is for Windows containers");
const OWN_NAMESPACE =
  "`service:` and `container:` are refused, because each task is placed and replaced separately";
const HARDWARE_ADDRESS = lost(
  "nodes find a task by a hardware address that follows from its IP address",
  "Remove the line, or use network_mode: host",
);
const MODEL = lost(
  "Docker's Model Runner is a plugin of the CLI on one machine, which no node can start",
  "Run the model's server as a service, and put its address into environment",
);

const CHANGES = within(applied("parallelism delay failure_action monitor max_failure_ratio order"));
const FILE_USE = within(applied("source target uid gid mode"));
const BLOCK_RATE = within(applied("path rate"));
const HOOK = within(applied("command user privileged working_dir environment"));

const DEVICE_REQUEST = within({
  capabilities: appliedSo("one of them must be `gpu`, unless the driver is `cdi`"),
  count: appliedSo("a number gives each task GPUs of its own; `all` shares the node's"),
  device_ids: appliedSo("tasks share these devices"),
  driver: APPLIED,
  options: lost("nodes hand out devices by their CDI names, which take no options", "Remove them"),
});

const DEPLOY = within({
  ...applied("mode endpoint_mode replicas labels"),
  update_config: CHANGES,
  rollback_config: CHANGES,
  restart_policy: within(applied("condition delay max_attempts window")),
  placement: within({
    ...applied("constraints max_replicas_per_node"),
    preferences: within(applied("spread")),
  }),
  resources: within({
    limits: within(applied("cpus memory pids")),
    reservations: within({
      ...applied("cpus memory"),
      generic_resources: within({ discrete_resource_spec: within(applied("kind value")) }),
      devices: DEVICE_REQUEST,
    }),
  }),
});

const ATTACHMENT: Fields = {
  ...applied("aliases driver_opts"),
  ...all(appliedSo("for a service with one replica"), "ipv4_address ipv6_address"),
  ...all(noEffect("a task leaves the cluster through its node's gateway"), "priority gw_priority"),
  mac_address: HARDWARE_ADDRESS,
  interface_name: lost(
    "a task has interfaces for published ports and the gateway too, which the node names",
    "Let the program choose its interface by the network's subnet",
  ),
  link_local_ips: lost(
    "nodes forward only the addresses that the managers have given out",
    "Use ipv4_address",
  ),
};

const VOLUME_USE = within({
  type: appliedSo("`npipe` and `cluster` are refused"),
  source: appliedSo(
    "see [paths](../guides/compose.md#paths); an anonymous volume gets a name, so that its data survive the container",
  ),
  ...applied("target read_only consistency"),
  bind: within({
    ...applied("propagation create_host_path recursive"),
    selinux: noEffect("a node relabels no folder; where SELinux enforces, use chcon once"),
  }),
  volume: within(applied("labels nocopy subpath")),
  tmpfs: within(applied("size mode")),
  image: within(applied("subpath")),
});

const SERVICE: Fields = {
  ...all(RESOLVED, "build env_file extends label_file profiles"),
  ...applied("image command environment hostname domainname user group_add working_dir"),
  ...applied("init tty stdin_open read_only stop_grace_period stop_signal isolation runtime"),
  ...applied("annotations sysctls storage_opt scale"),
  entrypoint: appliedSo("an empty one needs a `command`"),
  labels: appliedSo("the service gets them too, because proxies and Skep read them there"),
  logging: within(applied("driver options")),
  platform: appliedSo("the service runs on nodes of that architecture"),
  pull_policy: appliedSo(
    "with `missing` or `never`, a service keeps its image until the name changes; see [builds](../guides/compose.md#builds)",
  ),
  pull_refresh_after: noEffect("a deploy asks for the newest image"),
  restart: appliedSo("without it, a task starts again only after a failure"),
  deploy: DEPLOY,
  healthcheck: within(applied("disable test interval timeout retries start_period start_interval")),
  depends_on: eachNamed({
    condition: appliedSo("at every deploy"),
    required: appliedSo("with `false`, a dependency that no profile enables is left out"),
    restart: noEffect("a service keeps its address through an update, so its clients run on"),
  }),
  pre_start: appliedSo(
    "each step is [a job](../guides/compose.md#hooks); `per_replica` is refused",
  ),
  post_start: HOOK,
  pre_stop: HOOK,

  ...applied("cpus cpuset cpu_shares cpu_quota cpu_period cpu_rt_period cpu_rt_runtime pids_limit"),
  ...applied("mem_limit mem_reservation mem_swappiness memswap_limit shm_size"),
  ...applied("oom_kill_disable oom_score_adj cgroup cgroup_parent"),
  ulimits: eachNamed(applied("hard soft")),
  blkio_config: within({
    weight: APPLIED,
    weight_device: within(applied("path weight")),
    ...all(BLOCK_RATE, "device_read_bps device_read_iops device_write_bps device_write_iops"),
  }),

  ...applied("cap_add cap_drop privileged security_opt userns_mode uts device_cgroup_rules"),
  ...all(appliedSo(OWN_NAMESPACE), "ipc pid network_mode"),
  devices: within(applied("source target permissions")),
  gpus: DEVICE_REQUEST,

  ...applied("dns dns_opt dns_search extra_hosts"),
  ...all(appliedSo("as a name of the service on its networks"), "container_name links"),
  external_links: appliedSo("the name resolves on a shared network; an alias is refused"),
  expose: appliedSo("all ports are open to a network's members; Traefik gets this one"),
  mac_address: HARDWARE_ADDRESS,
  networks: eachNamed(ATTACHMENT),
  ports: within({
    ...applied("mode host_ip target protocol"),
    published: appliedSo("of a range for one target, the first port that the file leaves free"),
    ...all(noEffect("it only describes the port"), "name app_protocol"),
  }),

  volumes: VOLUME_USE,
  volumes_from: appliedSo("the mounts that the file gives the other service; not `container:`"),
  tmpfs: APPLIED,
  use_api_socket: appliedSo(
    "the task gets [the socket](../guides/host-access.md#the-docker-socket), but no logins",
  ),
  configs: FILE_USE,
  secrets: FILE_USE,

  attach: noEffect("a deploy shows no logs"),
  develop: noEffect("it is for docker compose watch"),
  ...all(FOR_WINDOWS, "cpu_count cpu_percent credential_spec"),
  models: MODEL,
  provider: lost(
    "a provider is a plugin of the CLI on one machine, which no node can start",
    "Set up what it provides by hand, and put its address into environment",
  ),
};

const DECLARED: Fields = applied("name external labels");
const FILE_OBJECT: Fields = { ...DECLARED, ...applied("file environment template_driver") };

export const PROJECT: Field = within({
  ...all(RESOLVED, "version name include"),
  services: eachNamed(SERVICE),
  networks: eachNamed({
    ...DECLARED,
    ...applied("internal attachable enable_ipv4 enable_ipv6"),
    driver: appliedSo("`bridge` becomes `overlay`"),
    driver_opts: appliedSo("of a bridge's options, the MTU and the address for ports"),
    ipam: within({
      ...applied("driver options"),
      config: within(applied("subnet ip_range gateway aux_addresses")),
    }),
  }),
  volumes: eachNamed({ ...DECLARED, ...applied("driver driver_opts") }),
  secrets: eachNamed({ ...FILE_OBJECT, ...applied("driver driver_opts") }),
  configs: eachNamed({ ...FILE_OBJECT, content: APPLIED }),
  models: MODEL,
});
