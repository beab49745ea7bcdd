/** /secrets and /configs. */
import type { Config, Secret } from "../../shared/domain/objects.ts";
import { filtersOf, versionOf } from "../../shared/node/docker-query.ts";
import { lookUp } from "../api/lookup.ts";
import type { GatewayPorts } from "../api/ports.ts";
import { NO_BYTES, updateRequest } from "../api/requests.ts";
import {
  type ApiRequest,
  type EmptyAnswer,
  empty,
  type Handler,
  idOf,
  json,
  type Route,
  read,
  write,
} from "../api/route.ts";
import type { FileKind } from "../control/file-versions.ts";
import { CONFIG_FILTERS, fileMatches, SECRET_FILTERS } from "./list-filters.ts";
import { renderConfig, renderSecret } from "./render-file.ts";

function idIn(kind: FileKind, request: ApiRequest, ports: GatewayPorts): Promise<string> {
  return read(ports, request.signal, (tx) =>
    kind === "secret"
      ? lookUp(tx, "secret", idOf(request)).id
      : lookUp(tx, "config", idOf(request)).id,
  );
}

function isNewest({ replacedBy }: Secret | Config): boolean {
  return replacedBy === undefined;
}

const listSecrets: Handler = (request, ports) => {
  const filters = filtersOf(request.query, SECRET_FILTERS);
  return read(ports, request.signal, (tx) =>
    json(
      [...tx.all("secret")].filter((s) => isNewest(s) && fileMatches(filters, s)).map(renderSecret),
    ),
  );
};

const listConfigs: Handler = (request, ports) => {
  const filters = filtersOf(request.query, CONFIG_FILTERS);
  return read(ports, request.signal, (tx) =>
    json(
      [...tx.all("config")].filter((c) => isNewest(c) && fileMatches(filters, c)).map(renderConfig),
    ),
  );
};

const inspectSecret: Handler = (request, ports) =>
  read(ports, request.signal, (tx) => json(renderSecret(lookUp(tx, "secret", idOf(request)))));

const inspectConfig: Handler = (request, ports) =>
  read(ports, request.signal, (tx) => json(renderConfig(lookUp(tx, "config", idOf(request)))));

function create(kind: FileKind): Handler {
  return async (request, ports) => {
    const { id } = await write(
      ports.control.create(
        { kind, specJson: request.body, registryAuth: NO_BYTES },
        request.signal,
      ),
    );
    return json({ ID: id }, 201);
  };
}

function update(
  kind: FileKind,
  { replaceData = false } = {},
): Handler<EmptyAnswer<200>, "version"> {
  return async (request, ports) => {
    const versionIndex = versionOf(request.query, kind);
    const id = await idIn(kind, request, ports);
    await write(
      ports.control.update(
        updateRequest({ kind, id, versionIndex, specJson: request.body, replaceData }),
        request.signal,
      ),
    );
    return empty(200);
  };
}

function remove(kind: FileKind): Handler {
  return async (request, ports) => {
    const id = await idIn(kind, request, ports);
    await write(ports.control.remove({ kind, id, force: false }, request.signal));
    return empty(204);
  };
}

const WITH_DATA = { replaceData: true };

export const FILE_ROUTES: readonly Route[] = [
  { method: "GET", path: "/secrets", access: "read", handler: listSecrets, plan: true },
  { method: "GET", path: "/secrets/:id", access: "read", handler: inspectSecret, plan: true },
  {
    method: "POST",
    path: "/secrets/create",
    access: "deploy",
    handler: create("secret"),
    plan: true,
  },
  {
    method: "POST",
    path: "/secrets/:id/update",
    access: "deploy",
    handler: update("secret"),
    plan: true,
  },
  {
    method: "DELETE",
    path: "/secrets/:id",
    access: "deploy",
    handler: remove("secret"),
    plan: true,
  },
  {
    method: "POST",
    path: "/skep/v1/secrets/:id/update",
    access: "deploy",
    handler: update("secret", WITH_DATA),
    plan: true,
    about: "Takes Docker's update, which may have new `Data` here (`skep secret set`).",
  },
  { method: "GET", path: "/configs", access: "read", handler: listConfigs, plan: true },
  { method: "GET", path: "/configs/:id", access: "read", handler: inspectConfig, plan: true },
  {
    method: "POST",
    path: "/configs/create",
    access: "deploy",
    handler: create("config"),
    plan: true,
  },
  {
    method: "POST",
    path: "/configs/:id/update",
    access: "deploy",
    handler: update("config"),
    plan: true,
  },
  {
    method: "DELETE",
    path: "/configs/:id",
    access: "deploy",
    handler: remove("config"),
    plan: true,
  },
  {
    method: "POST",
    path: "/skep/v1/configs/:id/update",
    access: "deploy",
    handler: update("config", WITH_DATA),
    plan: true,
    about: "Takes Docker's update, which may have new `Data` here (`skep config set`).",
  },
];
