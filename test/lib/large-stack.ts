/** The request that deploys one stack of many services, with volumes, sites and backups. */

const IMAGE = "fake/fast:1@sha256:".padEnd(83, "1");
const BACKED_UP = {
  "skep.backup": "@daily",
  "skep.backup.repository": "backup_url",
  "skep.backup.password": "backup_password",
};

/** The secrets that the services' backups name. They belong to no stack. */
export const BACKUP_SECRETS = [
  { Name: "backup_url", Data: btoa("rest:https://backups.test/") },
  { Name: "backup_password", Data: btoa("a password of the backups") },
];

/**
 * Of ten services, five have a volume, three of those have backups, and one of those is restored
 * automatically. One is a site, one publishes a port, one has a folder, and two wait for another.
 */
function traitsOf(stack: string, at: number) {
  // Volumes whose names differ only in a number would count as those of one service's slots.
  const letters = String(at).replace(/\d/g, (digit) => "abcdefghij"[digit]);
  const volume = { Type: "volume", Source: `${stack}_data-${letters}`, Target: "/data" };
  const folder = { Type: "bind", Source: `/srv/${stack}/${at}`, Target: "/data" };
  const waits = { "skep.after": `app-${at - (at % 10)}:started` };
  return [
    { Mounts: [volume] },
    { Mounts: [volume], Labels: { "skep.backup": "none" } },
    { Mounts: [volume], Labels: BACKED_UP },
    { Mounts: [volume], Labels: BACKED_UP },
    { Mounts: [volume], Labels: { ...BACKED_UP, "skep.backup.restore": "48h" } },
    { Labels: { "skep.http": `${stack}-${at}.test:8080` } },
    { Ports: [{ TargetPort: 8080 }] },
    { Mounts: [{ ...folder, BindOptions: { CreateMountpoint: true } }] },
    { Labels: waits },
    { Labels: waits },
  ][at % 10];
}

/** @param version every service has it in a variable */
export function largeStack(stack: string, services: number, version = 1) {
  const own = { "com.docker.stack.namespace": stack };
  const [network, secret] = [`${stack}_default`, `${stack}_key`];
  const Services = Array.from({ length: services }, (_, at) => {
    const { Mounts, Labels, Ports } = traitsOf(stack, at);
    const Secrets = [{ SecretName: secret, File: { Name: "key" } }];
    const Env = [`VERSION=${version}`];
    return {
      Name: `${stack}_app-${at}`,
      Labels: { ...own, ...Labels },
      TaskTemplate: {
        ContainerSpec: { Image: IMAGE, Env, Mounts, Secrets },
        Networks: [{ Target: network, Aliases: [`app-${at}`] }],
      },
      EndpointSpec: Ports && { Ports },
    };
  });
  const IPAM = services > 20 ? { Config: [{ Subnet: "10.200.0.0/16" }] } : undefined;
  return {
    Spec: {
      Services,
      Networks: [{ Name: network, Driver: "overlay", Labels: own, IPAM }],
      Secrets: [{ Name: secret, Labels: own, Data: btoa(stack) }],
    },
    Files: [`/home/ada/${stack}/compose.yaml`],
    AnonymousVolumes: "keep",
    SeenVolumes: Object.fromEntries(Services.map(({ Name }) => [Name, { Paths: [] }])),
  };
}
