/** The API's objects for the tests of upgrade/ and retire/. Each object's id is its name. */

import type { ApiNode, ApiService, ApiTask } from "../../../../shared/domain/api/api-types.ts";
import type { Problem } from "../../../../shared/domain/verdict/problem.ts";

export function worker(name: string, more: Partial<ApiNode> = {}): ApiNode {
  return {
    ID: name,
    Version: { Index: 1 },
    Spec: { Role: "worker", Availability: "active" },
    Description: { Hostname: name },
    SkepVersion: "0.7.0",
    Status: { State: "ready", Addr: "192.0.2.1" },
    ...more,
  };
}

export function manager(name: string, more: Partial<ApiNode> = {}): ApiNode {
  return worker(name, {
    Spec: { Role: "manager", Availability: "active" },
    ManagerStatus: { Reachability: "reachable", Addr: "" },
    ...more,
  });
}

export const LEADS = { ManagerStatus: { Leader: true, Reachability: "reachable", Addr: "" } };
export const UNREACHABLE = { ManagerStatus: { Reachability: "unreachable", Addr: "" } };
export const DOWN = { Status: { State: "down" } };

export function service(name: string, spec: ApiService["Spec"] = {}): ApiService {
  return { ID: name, Version: { Index: 1 }, Spec: { Name: name, ...spec } };
}

export function task(ServiceID: string, NodeID: string, State = "running"): ApiTask {
  const ID = `${ServiceID}-${NodeID}`;
  return { ID, ServiceID, Slot: 1, NodeID, Status: { State }, DesiredState: "running" };
}

export function problem(kind: Problem["kind"], about: { service?: string; node?: string }) {
  const subjects = (id?: string) => (id === undefined ? [] : [{ id, name: id }]);
  const [services, nodes] = [subjects(about.service), subjects(about.node)];
  return { id: kind, kind, title: `a problem of the kind ${kind}`, services, nodes } as Problem;
}
