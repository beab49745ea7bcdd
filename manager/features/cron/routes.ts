/** Lists and inspects the schedules of jobs. */
import { ClusterError } from "../../../shared/util/errors.ts";
import { lookUp } from "../../api/lookup.ts";
import { type HandlerOf, idOf, json, type Route, read } from "../../api/route.ts";
import { renderSchedule } from "./render-schedule.ts";

const listSchedules: HandlerOf<"GET /skep/v1/schedules"> = (request, ports) =>
  read(ports, request.signal, (tx) =>
    json([...tx.all("service")].flatMap((service) => renderSchedule(service) ?? [])),
  );

const inspectSchedule: HandlerOf<"GET /skep/v1/schedules/:id"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const service = lookUp(tx, "service", idOf(request));
    const schedule = renderSchedule(service);
    if (schedule !== undefined) return json(schedule);
    throw new ClusterError("NOT_FOUND", `service ${service.spec.Name} has no schedule`, {
      reason: { kind: "no-schedule" },
    });
  });

export const SCHEDULE_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/schedules",
    access: "read",
    handler: listSchedules,
    page: true,
    plan: true,
    about: "Lists the schedules of jobs (`skep cron ls`).",
  },
  {
    method: "GET",
    path: "/skep/v1/schedules/:id",
    access: "read",
    handler: inspectSchedule,
    page: true,
    plan: true,
    about: "Shows one job's schedule and its runs (`skep cron history`).",
  },
];
