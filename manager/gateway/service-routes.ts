/** /services and /tasks. */

import { AGENT_HEADER, isBefore } from "../../shared/domain/api/docker-api.ts";
import { noRoute } from "../../shared/domain/api/refusals.ts";
import { IMAGE_OF_DATA_PATH } from "../../shared/domain/images/kept-image.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { SERVICE_SPEC } from "../../shared/domain/spec.ts";
import { toSharedHomeLabel } from "../../shared/domain/volumes/shared-home.ts";
import {
  type Filters,
  filtersOf,
  refuse,
  strictBooleanOf,
  versionOf,
} from "../../shared/node/docker-query.ts";
import { conform, parseJson } from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { writeAfterPull } from "../api/ask-leader.ts";
import { lookUp, lookUpNewestTask, lookUpNode, lookUpTask } from "../api/lookup.ts";
import { NO_BYTES, updateRequest } from "../api/requests.ts";
import {
  type ApiRequest,
  empty,
  type Handler,
  type HandlerOf,
  idOf,
  json,
  list,
  type Route,
  read,
  write,
} from "../api/route.ts";
import { isUpToDate } from "../orchestrator/up-to-date.ts";
import type { ReadTx } from "../store/types.ts";
import { imageOfData } from "../volumes/image-of-data.ts";
import { comingTasks } from "./held-tasks.ts";
import {
  checkServiceFilters,
  checkTaskFilters,
  SERVICE_FILTERS,
  serviceMatches,
  TASK_FILTERS,
  type TaskContext,
  taskMatches,
  wantsUpToDate,
} from "./list-filters.ts";
import { renderHistory } from "./render-history.ts";
import { renderService } from "./render-service.ts";
import { renderTask, taskRenderer } from "./render-task.ts";
import { renderTrace } from "./render-trace.ts";
import { serviceStatus } from "./service-status.ts";
import { adjustServiceDocument } from "./version-adjust.ts";

const listServices: Handler = async (request, ports) => {
  const filters = filtersOf(request.query, SERVICE_FILTERS);
  checkServiceFilters(filters);
  const withStatus = strictBooleanOf(request.query, "status") && !isBefore(request.version, "1.41");
  return read(ports, request.signal, (tx) => {
    const rendered: object[] = [];
    const isDown = (id: NodeId): boolean => tx.get("node", id)?.status.state === "down";
    for (const service of tx.all("service")) {
      if (!serviceMatches(filters, service)) continue;
      const status = withStatus
        ? { status: serviceStatus(service, tx.by("task", "service", service.id), isDown) }
        : {};
      rendered.push(renderService(service, { insertDefaults: false, ...status }));
    }
    return json(rendered);
  });
};

const inspectService: Handler = (request, ports) => {
  const insertDefaults = strictBooleanOf(request.query, "insertDefaults");
  return read(ports, request.signal, (tx) =>
    json(renderService(lookUp(tx, "service", idOf(request)), { insertDefaults })),
  );
};

function registryAuthOf(request: ApiRequest): Uint8Array {
  const header = request.header("x-registry-auth") ?? "";
  if (header === "") return NO_BYTES;
  if (!/^[A-Za-z0-9+/_-]*={0,2}$/.test(header)) {
    refuse("X-Registry-Auth", "expected base64url of a JSON document");
  }
  const bytes = Buffer.from(header, "base64");
  return new Uint8Array(bytes);
}

const createService: Handler = async (request, ports) => {
  const result = await write(
    writeAfterPull(() =>
      ports.control.create(
        {
          kind: "service",
          specJson: adjustServiceDocument(request.body, request.version),
          registryAuth: registryAuthOf(request),
        },
        request.signal,
      ),
    ),
  );
  const { warnings } = result;
  return json({ ID: result.id, ...(warnings.length > 0 && { Warnings: warnings }) }, 201);
};

const updateService: Handler = async (request, ports) => {
  const versionIndex = versionOf(request.query, "service");
  const rollback = request.query.get("rollback") ?? "";
  // From version 29, the docker CLI sends "none" with every update.
  if (!["", "none", "previous"].includes(rollback)) {
    const given = rollback.slice(0, 40);
    refuse("rollback", `unrecognized rollback option ${given}: expected previous or none`);
  }
  const from = request.query.get("registryAuthFrom") ?? "";
  if (from !== "" && from !== "spec" && from !== "previous-spec") {
    refuse("registryAuthFrom", `${from.slice(0, 40)}: expected spec or previous-spec`);
  }
  const service = await read(ports, request.signal, (tx) => lookUp(tx, "service", idOf(request)));
  const { warnings } = await write(
    writeAfterPull(() =>
      ports.control.update(
        updateRequest({
          kind: "service",
          id: service.id,
          versionIndex,
          specJson: adjustServiceDocument(request.body, request.version, service.spec),
          registryAuth: registryAuthOf(request),
          registryAuthFrom: from === "previous-spec" ? "previous-spec" : "spec",
          rollback: rollback === "previous" ? "previous" : "",
        }),
        request.signal,
      ),
    ),
  );
  return json({ Warnings: warnings.length > 0 ? warnings : null });
};

const removeService: Handler = async (request, ports) => {
  const service = await read(ports, request.signal, (tx) => lookUp(tx, "service", idOf(request)));
  await write(
    ports.control.remove({ kind: "service", id: service.id, force: false }, request.signal),
  );
  return empty(200);
};

const actOnService: HandlerOf<"POST /skep/v1/services/:id/:action"> = async (request, ports) => {
  const service = await read(ports, request.signal, (tx) => lookUp(tx, "service", idOf(request)));
  const action = request.params["action"] ?? "";
  const asked = { serviceId: service.id, action, argumentsJson: request.body };
  const { warnings } = await ports.control.actOnService(asked, request.signal);
  return request.query.get("warnings") === "1" ? json({ Warnings: warnings }) : empty(204);
};

const serviceHistory: HandlerOf<"GET /skep/v1/services/:id/history"> = (request, ports) =>
  read(ports, request.signal, (tx) =>
    json(renderHistory(tx, lookUp(tx, "service", idOf(request)))),
  );

/**
 * Lists the images of the services, and of the versions that they or their stacks can go back to.
 * With `current`, the only earlier version is that of `docker service rollback`.
 */
const usedImages: HandlerOf<"GET /skep/v1/used-images"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const specs = [...tx.all("service")].flatMap(({ spec, previousSpec }) => [spec, previousSpec]);
    if (!strictBooleanOf(request.query, "current")) {
      for (const { id } of tx.all("service")) {
        specs.push(...tx.by("specRevision", "service", id).map((revision) => revision.spec));
      }
      for (const { services } of tx.all("stackVersion")) specs.push(...services.map((s) => s.spec));
    }
    const images = specs.map((spec) => spec?.TaskTemplate?.ContainerSpec?.Image ?? "");
    return json([...new Set(images)].filter((image) => image !== ""));
  });

/** For skepd alone. A plan passes on any path, but not the header. */
const storedRegistryAuth: Handler = (request, ports) => {
  if (request.header(AGENT_HEADER) === undefined) {
    throw noRoute();
  }
  return read(ports, request.signal, (tx) => {
    const { registryAuth = NO_BYTES } = lookUp(tx, "service", idOf(request));
    return json({ RegistryAuth: Buffer.from(registryAuth).toString("base64") });
  });
};

/** For skepd alone. */
const findImageOfData: Handler = (request, ports) => {
  if (request.header(AGENT_HEADER) === undefined) throw noRoute();
  const spec = conform(parseJson(request.body), SERVICE_SPEC, "");
  return read(ports, request.signal, (tx) => json(imageOfData(tx, spec) ?? null));
};

const listTasks: Handler = (request, ports) => {
  const filters = filtersOf(request.query, TASK_FILTERS);
  checkTaskFilters(filters);
  return read(ports, request.signal, (tx) => {
    const frozen = ports.store.freeze();
    const context: TaskContext = {
      labelsOf: (task) =>
        toSharedHomeLabel(frozen.get("service", task.serviceId)?.spec ?? {}).Labels,
      isUpToDate: (task) => {
        const service = frozen.get("service", task.serviceId);
        return service !== undefined && isUpToDate(frozen, service, task);
      },
    };
    const indexed = indexedTasks(tx, filters);
    const named = wantsUpToDate(filters) ? (filters.get("service") ?? []) : [];
    const coming = named.flatMap((input) => comingTasks(tx, lookUp(tx, "service", input)));
    const tasks = indexed === undefined ? frozen.all("task") : [...indexed, ...coming];
    return list(tasks, taskRenderer(frozen), (task) => taskMatches(filters, task, context));
  });
};

/** Undefined if no filter has an index. */
function indexedTasks(tx: ReadTx, filters: Filters): readonly Task[] | undefined {
  const services = filters.get("service")?.map((input) => lookUp(tx, "service", input).id);
  const nodes = filters.get("node")?.map((input) => lookUpNode(tx, input).id);
  if (services !== undefined) {
    const tasks = [...new Set(services)].flatMap((id) => tx.by("task", "service", id));
    return nodes === undefined ? tasks : tasks.filter((task) => nodes.includes(task.nodeId));
  }
  return nodes && [...new Set(nodes)].flatMap((id) => tx.by("task", "node", id));
}

const inspectTask: Handler = (request, ports) =>
  read(ports, request.signal, (tx) => json(renderTask(tx, lookUpTask(tx, idOf(request)))));

const traceTask: HandlerOf<"GET /skep/v1/trace/:id"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const task = lookUpNewestTask(tx, idOf(request));
    return json(renderTrace(task, tx.get("node", task.nodeId), request.now));
  });

/** Docker has no such call. */
const refuseTaskWrite: Handler = async () => {
  throw new ClusterError("UNIMPLEMENTED", "tasks are managed by their service: update the service");
};

export const SERVICE_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/services",
    access: "read",
    handler: listServices,
    page: true,
    plan: true,
  },
  {
    method: "POST",
    path: "/services/create",
    access: "deploy",
    handler: createService,
    plan: true,
  },
  {
    method: "GET",
    path: "/services/:id",
    access: "read",
    handler: inspectService,
    page: true,
    plan: true,
  },
  {
    method: "POST",
    path: "/services/:id/update",
    access: "deploy",
    handler: updateService,
    page: true,
    plan: true,
  },
  {
    method: "DELETE",
    path: "/services/:id",
    access: "deploy",
    handler: removeService,
    page: true,
    plan: true,
  },
  {
    method: "POST",
    path: "/skep/v1/services/:id/:action",
    access: "deploy",
    handler: actOnService,
    page: true,
    plan: true,
    about:
      "Acts on a service (`skep service restart`, `rollback --to`, `skep update`, `skep cron " +
      "run`, `pause`, `resume`, `skep rebalance`). The answer to an unknown action lists all. " +
      "With `warnings=1` the answer has `Warnings`.",
  },
  {
    method: "GET",
    path: "/skep/v1/services/:id/history",
    access: "read",
    handler: serviceHistory,
    page: true,
    plan: true,
    about: "Lists the versions of a service (`skep service history`).",
  },
  {
    method: "GET",
    path: "/skep/v1/used-images",
    access: "admin",
    handler: usedImages,
    about: "Lists the images of all services and of their earlier versions, for skepd.",
  },
  {
    method: "GET",
    path: "/agent/services/:id/registry-auth",
    access: "admin",
    handler: storedRegistryAuth,
  },
  { method: "POST", path: IMAGE_OF_DATA_PATH, access: "admin", handler: findImageOfData },
  {
    method: "GET",
    path: "/tasks",
    access: "read",
    handler: listTasks,
    page: true,
    plan: true,
  },
  {
    method: "GET",
    path: "/tasks/:id",
    access: "read",
    handler: inspectTask,
    page: true,
    plan: true,
  },
  {
    method: "GET",
    path: "/skep/v1/trace/:id",
    access: "read",
    handler: traceTask,
    about: "Shows where a task's time went, as OTLP/JSON (`skep trace`).",
  },
  { method: "DELETE", path: "/tasks/:id", access: "admin", handler: refuseTaskWrite },
];
