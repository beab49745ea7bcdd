/** Lists the versions of a secret or a config. */

import type { FileVersion } from "../../../shared/contract/services.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { renderMeta } from "../../api/json.ts";
import { lookUp } from "../../api/lookup.ts";
import { type Handler, idOf, type JsonAnswer, json, type Route, read } from "../../api/route.ts";
import { type FileKind, fileIds } from "../../control/file-versions.ts";
import { dataVersionOf, versionsOf } from "../../store/data-versions.ts";
import type { ReadTx } from "../../store/types.ts";

/** Lists the versions of a file, newest first, and the services and tasks that use each. */
function history(kind: FileKind): Handler<JsonAnswer<readonly FileVersion[]>, never> {
  return (request, ports) =>
    read(ports, request.signal, (tx) => {
      const { spec } = lookUp<FileKind>(tx, kind, idOf(request));
      const readers = readersOf(tx, kind, spec.Name ?? "");
      const versions = versionsOf(tx, kind, spec.Name ?? "").map((version) => {
        const tasks = readers.get(version.id) ?? [];
        const named = tx.by("service", kind, version.id).map((service) => service.spec.Name ?? "");
        return {
          ID: version.id,
          Version: dataVersionOf(version),
          CreatedAt: renderMeta(version.meta).CreatedAt,
          Newest: version.replacedBy === undefined,
          Services: [...new Set([...named, ...tasks.flatMap((task) => serviceNameOf(tx, task))])],
          Tasks: tasks.map(slotName).sort(),
        };
      });
      return json(versions);
    });
}

/** Returns, by version, the tasks that a node has and that have not ended. */
function readersOf(tx: ReadTx, kind: FileKind, name: string): ReadonlyMap<string, Task[]> {
  const readers = new Map(versionsOf(tx, kind, name).map(({ id }): [string, Task[]] => [id, []]));
  tx.each("task", (task) => {
    if (!isOnNode(task)) return;
    const revision = specRevisionId(task.serviceId, task.specVersion);
    const template = task.ownSpec ?? tx.get("specRevision", revision)?.spec.TaskTemplate;
    const ids = fileIds(kind, template && { TaskTemplate: template });
    for (const id of new Set(ids)) readers.get(id)?.push(task);
  });
  return readers;
}

/** A removed service has no name, though its tasks may still be stopping. */
function serviceNameOf(tx: ReadTx, { serviceId }: Task): string | readonly string[] {
  return tx.get("service", serviceId)?.spec.Name ?? [];
}

export const HISTORY_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/secrets/:id/history",
    access: "read",
    handler: history("secret"),
    plan: true,
    about: "Lists the versions of a secret (`skep secret history`).",
  },
  {
    method: "GET",
    path: "/skep/v1/configs/:id/history",
    access: "read",
    handler: history("config"),
    plan: true,
    about: "Lists the versions of a config (`skep config history`).",
  },
];
