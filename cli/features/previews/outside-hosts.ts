/**
 * Finds the outside hosts in all that a project gives to its containers. The leader has judged the
 * stack's variables, but knows neither the file nor which names its services have.
 */
import { isUtf8 } from "node:buffer";
import type { Values } from "../../../shared/domain/specs/interpolation.ts";
import type { OpenedPreview } from "../../../shared/features/previews/api.ts";
import {
  isOutside,
  outsideHostsIn,
  outsideHostsInText,
} from "../../../shared/features/previews/outside-hosts.ts";
import type { Input } from "../../project/convert/scope.ts";
import type { FileObject, Hook, Project, Service } from "../../project/read/model.ts";
import type { Rewritten } from "./rewrite.ts";

type Sources = Pick<Input, "files" | "variables"> & Pick<Rewritten, "project" | "hosts">;

/** The name is what `skep preview enable --share` takes. */
type Finding = readonly [name: string, hosts: readonly string[]];

/**
 * Returns the hosts that nobody has overridden or shared, by the name of their place.
 * @param set the values of `--set`, which open no host for a confined preview
 */
export function outsideHostsOf(
  sources: Sources,
  preview: Pick<OpenedPreview, "Settings" | "AcceptedHosts" | "IsConfined">,
  set: Values,
): ReadonlyMap<string, readonly string[]> {
  const { Settings, AcceptedHosts, IsConfined } = preview;
  const { project, hosts } = sources;
  const services = Object.values(project.services ?? {}).flatMap((one) => [
    one,
    ...(one.pre_start ?? []),
  ]);
  const accepted = new Set([
    ...hosts.values(),
    ...ownNames(project),
    ...AcceptedHosts,
    ...[...(IsConfined ? [] : set)].flatMap(([name, value]) => outsideHostsIn(name, value)),
  ]);
  const found = new Map<string, readonly string[]>();
  for (const [name, all] of services.flatMap((one) => inService(sources, one))) {
    const others = all.filter((host) => !accepted.has(host));
    if (others.length > 0 && !Settings.SharedVariables.includes(name))
      found.set(name, [...new Set([...(found.get(name) ?? []), ...others])]);
  }
  return found;
}

/** The names of `extra_hosts` are among them, because their addresses are judged. */
function ownNames({ name, services = {} }: Project): readonly string[] {
  return Object.entries(services)
    .flatMap(([key, { hostname, container_name, networks = {}, links = [], extra_hosts = [] }]) => [
      key,
      `${name}_${key}`,
      hostname,
      container_name,
      ...Object.values(networks).flatMap((one) => one?.aliases ?? []),
      ...links.map((link) => link.split(":").at(-1)),
      ...extra_hosts.map((entry) => entry.split(/[=:]/)[0]),
    ])
    .flatMap((one) => one?.toLowerCase() ?? []);
}

function inService(sources: Sources, service: Service): readonly Finding[] {
  const { entrypoint, command, post_start = [], pre_stop = [], extra_hosts = [] } = service;
  const main = { ...service, command: [...(entrypoint ?? []), ...(command ?? [])] };
  const addresses = extra_hosts.map((entry) => entry.replace(/^[^=:]*[=:]\[?|\]$/g, ""));
  const files = (["secrets", "configs"] as const).flatMap((kind) =>
    (service[kind] ?? []).map(({ source }) =>
      inFile(sources, source, sources.project[kind]?.[source]),
    ),
  );
  return [
    ...[main, ...post_start, ...pre_stop].flatMap(inProcess),
    ["extra_hosts", addresses.filter(isOutside)],
    ...files,
  ];
}

function inProcess({ environment = {}, command = [] }: Hook): readonly Finding[] {
  return [
    ...Object.entries(environment).map(
      ([name, value]): Finding => [name, outsideHostsIn(name, value ?? "")],
    ),
    ["command", outsideHostsInText(command.join(" "))],
  ];
}

function inFile({ files, variables }: Sources, key: string, object: FileObject = {}): Finding {
  const { environment: variable, file: path, content = "" } = object;
  if (variable !== undefined)
    return [variable, outsideHostsIn(variable, variables.get(variable) ?? "")];
  const file = path === undefined ? undefined : files.get(path);
  const text =
    file && "data" in file && isUtf8(file.data) ? Buffer.from(file.data).toString() : content;
  return [key, outsideHostsInText(text)];
}
