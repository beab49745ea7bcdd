/**
 * Decides when a task that is not healthy yet reaches itself by its service's name: if no other
 * task is ready, or if its health check connects to that name. Otherwise the name leads to the
 * ready tasks, since a member of a clustered program that found only itself would start a second
 * cluster.
 */
import type { ServiceSpec } from "../../shared/domain/spec.ts";

export const TASKS = "tasks.";

interface Member {
  readonly networkId: string;
  readonly serviceId: string;
  readonly ready: boolean;
  readonly leaving?: boolean;
  readonly standby?: boolean;
}

/** True if the task runs, is healthy and does not stop, whatever its traffic check says. */
export const isUp = (member: Member | undefined): boolean =>
  member?.ready === true || member?.standby === true;

export const isStarting = (member: Member): boolean => !isUp(member) && member.leaving !== true;

/**
 * Places where a word is a host: in a URL, after a host option, before a port, or as an argument of
 * a program that takes one. `pg_isready -U postgres` names no host.
 */
const HOSTS = [
  /(?::\/\/|@|\/dev\/tcp\/|\s-h\s*|--host(?:name)?[=\s])["']?([\w.-]+)/g,
  /([\w.-]+):\d/g,
  /(?<=\b(?:nc|ncat|ping|curl|wget|nslookup|getent)\s(?:[^|;&]*\s)?)["']?([\w.-]+)/g,
];
/** The last pattern's cost grows faster than the text. */
const MAX_CHECK_TEXT = 1_000;

/** The service's names, such as `api` or `tasks.api`, that the spec's health check connects to. */
export function checkedNames(spec: ServiceSpec): readonly string[] {
  const { ContainerSpec: container, Networks: networks = [] } = spec.TaskTemplate ?? {};
  const check = (container?.Healthcheck?.Test ?? []).join(" ").slice(0, MAX_CHECK_TEXT);
  const hosts = HOSTS.flatMap((pattern) =>
    [...check.matchAll(pattern)].map(([, host = ""]) => `${host.toLowerCase()}.`),
  );
  return [spec.Name ?? "", ...networks.flatMap(({ Aliases = [] }) => Aliases)]
    .flatMap((name) => [name.toLowerCase(), `${TASKS}${name.toLowerCase()}`])
    .filter((name) => hosts.some((host) => host.startsWith(`${name}.`)));
}

export function checksVirtualAddress(spec: ServiceSpec): boolean {
  return checkedNames(spec).some((name) => !name.startsWith(TASKS));
}

/**
 * The members as one container's virtual addresses see them.
 * @param own the container's own members
 */
export function withOwnTask<One extends Member>(
  members: readonly One[],
  own: readonly One[],
  checksItself: boolean,
): readonly One[] {
  const isPeer = (one: One, of: One): boolean =>
    one.serviceId === of.serviceId && one.networkId === of.networkId;
  const alone = own.filter((self) => {
    if (self.serviceId === "" || self.ready || self.leaving) return false;
    const hasPeer = members.some((one) => one.ready && isPeer(one, self));
    // A failing traffic check must not make the health check fail too.
    return self.standby ? checksItself && !hasPeer : checksItself || !hasPeer;
  });
  if (alone.length === 0) return members;
  return [
    ...members.filter((one) => !alone.some((self) => isPeer(one, self))),
    ...alone.map((self) => ({ ...self, ready: true })),
  ];
}
