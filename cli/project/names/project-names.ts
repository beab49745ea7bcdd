/** Translates the names of a Compose file into those that the cluster knows. */
import { fullName } from "../convert/scope.ts";
import type { Project } from "../read/model.ts";

export interface FileService {
  /** The file's name of the service: `db`. */
  readonly key: string;
  /** The cluster's name of the service: `shop_db`. */
  readonly name: string;
  /** Set if the name means one replica, as `db.2` and `shop-db-2` do. */
  readonly slot?: number;
}

/**
 * Returns the services that the file calls `name`. There are two if one service's
 * `container_name` is another service's key, and the key comes first.
 */
export function servicesCalled(project: Project, name: string): readonly FileService[] {
  const services = Object.entries(project.services ?? {});
  const keys = [
    ...services.filter(([key]) => key === name),
    ...services.filter(([key, service]) => key !== name && service.container_name === name),
  ];
  return keys.map(([key]) => ({ key, name: fullName(project, key) }));
}

/** Also takes `db.2`, and `shop-db-2`, which is Compose's name of that container. */
export function taskCalled(project: Project, name: string): FileService | undefined {
  const [service] = servicesCalled(project, name);
  if (service !== undefined) return service;
  const [, stem = "", separator, slot] = /^(.+)([.-])([1-9]\d*)$/.exec(name) ?? [];
  const key = Object.keys(project.services ?? {}).find(
    (one) => stem === (separator === "." ? one : `${project.name}-${one}`),
  );
  return key === undefined ? undefined : { key, name: fullName(project, key), slot: Number(slot) };
}

export function volumeCalled(project: Project, name: string): string | undefined {
  const { volumes = {} } = project;
  return Object.hasOwn(volumes, name) ? fullName(project, name, volumes[name]) : undefined;
}
