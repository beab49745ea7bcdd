/** Makes a cluster of 0.4.0 or later store what feature level 4 brought, and reads it back. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import type { TestNode } from "../lib/cluster.ts";

/** Runs the `skep` of the manager's release. */
type Skep = (...args: readonly string[]) => Promise<unknown>;

const SITE_LABELS = {
  "skep.http.allow": "192.0.2.0/24",
  "skep.http.rate": "100/10s",
  "skep.http.strip": "on",
  "skep.http.wait": "2m",
  "skep.image-volumes": "discard",
  "skep.copied-folders": "/srv",
};

const digestOf = (text: string): string =>
  `sha256:${createHash("sha256").update(text).digest("hex")}`;

const post = (manager: TestNode, path: string, body: object): Promise<unknown> =>
  manager.api(path, { method: "POST", body });

/** The cluster's settings, and the schedules of its backups. None is due while a test runs. */
export async function storeSettings(manager: TestNode, skep: Skep, folder: string): Promise<void> {
  const secrets = { repository: join(folder, "cluster-backups"), password: "password" };
  const flags: string[] = [];
  for (const [kind, text] of Object.entries(secrets)) {
    await post(manager, "/secrets/create", { Name: `cluster-${kind}`, Data: btoa(text) });
    flags.push(`--${kind}=cluster-${kind}`);
  }
  await skep("audit", "--keep=90d");
  await skep("backup", "schedule", "manual", "--keep=last=9", ...flags);
  await Promise.all([
    skep("backup", "drill", "--schedule=0 3 29 2 *", "--timezone=Europe/Paris"),
    skep("access", "listen", "--port=2399", "--name=swarm.example.test"),
    skep("http", "trust", "198.51.100.0/24", "--header=X-Real-IP"),
    skep("http", "address", "add", "192.0.2.50/24"),
  ]);
  // The commands for these two settings differ between the releases.
  const { Version, Spec } = await manager.api("/swarm");
  const body = {
    ...Spec,
    TaskDefaults: { ...Spec.TaskDefaults, LogLimit: { MaxSize: "7m", MaxFiles: 3 } },
    NetworkDefaults: { Encrypted: true },
  };
  await manager.api("/swarm/update", { method: "POST", query: { version: Version.Index }, body });
}

/** The team `NAME-team` has three logins, an uploaded image and a stack with a volume. */
export async function storeTeam(
  manager: TestNode,
  skep: Skep,
  folder: string,
  name: string,
): Promise<void> {
  const stack = `${name}-team`;
  const rights = ["--role=deploy", `--stack=${stack}`];
  const file = `--output=${join(folder, `${name}.dockercontext`)}`;
  await skep("access", "create", `${name}-login`, ...rights, "--port=8080", file);
  await Promise.all([
    skep(
      "access",
      "trust",
      "github",
      "--repository-id=7",
      "--ref=main",
      `--name=${name}-ci`,
      ...rights,
    ),
    skep("ui", "token", "create", `--name=${name}-page`, ...rights),
  ]);

  const rootfs = { type: "layers", diff_ids: [] };
  const config = JSON.stringify({ os: "linux", architecture: "amd64", rootfs });
  const image = { Name: "app:1", EngineID: digestOf(config), Config: btoa(config) };
  await post(manager, `/skep/v1/uploads/${stack}`, image);

  const Mounts = [{ Type: "volume", Source: `${stack}_data`, Target: "/data" }];
  const Services = [
    {
      Name: `${stack}_db`,
      Mode: { Replicated: { Replicas: 0 } },
      TaskTemplate: { ContainerSpec: { Image: "host", Args: ["true"], Mounts } },
    },
  ];
  await post(manager, `/skep/v1/stacks/${stack}/deploy`, { Spec: { Services } });
}

/** `NAME-site` has every rule, and is stopped. The removed `NAME-removed` has left its image's volume. */
export async function storeServices(manager: TestNode, skep: Skep, name: string): Promise<void> {
  const users = `${name}-users`;
  const Data = btoa("ann:her password\n");
  await post(manager, "/secrets/create", { Name: users, Data });
  const Placement = { Constraints: ["node.labels.absent==true"] };
  const route = { "skep.http": `${name}.example.test/app:80`, "skep.http.auth": `secret:${users}` };
  await post(manager, "/services/create", {
    Name: `${name}-site`,
    Labels: { ...route, ...SITE_LABELS },
    TaskTemplate: { ContainerSpec: { Image: "example/web:1" }, Placement },
  });
  await skep("stop", "--detach", `${name}-site`);

  const VolumeOptions = { Labels: { "skep.lasting": "image" } };
  const Mounts = [{ Type: "volume", Source: `${name}-renewed`, Target: "/data", VolumeOptions }];
  await post(manager, "/services/create", {
    Name: `${name}-removed`,
    TaskTemplate: { ContainerSpec: { Image: "example/db:1", Mounts }, Placement },
  });
  await manager.api(`/services/${name}-removed`, { method: "DELETE" });
}

/** Paths whose answers change only when somebody stores something, each with the fields that count. */
const READINGS: Readonly<Record<string, (answer) => unknown>> = {
  "access/logins": (all) => all,
  "access/port": ({ Port, Names, Fingerprint }) => ({ Port, Names, Fingerprint }),
  uploads: (all) => all,
  "backup/schedule": ({ Schedule, Keep, Secrets }) => ({ Schedule, Keep, Secrets }),
  "backup/drill": (all) => all,
  http: ({ Trust }) => Trust,
  "http/addresses": ({ Addresses }) => Addresses.map(({ Address }) => Address),
  // After a restore, the confirmation of the logins adds a record.
  "audit?stack=early-team": ({ Records, ...rest }) => ({
    ...rest,
    Records: Records.filter(({ Action }) => Action !== "confirm-logins"),
  }),
};

export async function readLevel4(manager: TestNode): Promise<Record<string, unknown>> {
  const read = async ([path, pick]) => [path, pick(await manager.api(`/skep/v1/${path}`))];
  return Object.fromEntries(await Promise.all(Object.entries(READINGS).map(read)));
}
