import { expect, test } from "vitest";
import { portOf } from "../../shared/domain/specs/published-ports.ts";
import { network, node, service, task } from "../../test/lib/network-world.ts";
import { revision } from "../../test/lib/objects.ts";
import { NetworkView } from "./network-view.ts";

const RUNNING = { state: "running", desired: "running", withdrawn: false } as const;

function world() {
  const view = new NetworkView();
  const put = (table, after) => view.note({ table, after });
  put("network", network("front", true, "1"));
  for (const id of ["a1", "b1"])
    put("node", node({ id, moved: false, down: false, process: false, on: ["front"] }));
  const web = service({ id: 1, on: ["front"], publishes: false, alias: "db" });
  const onB = task({ id: 1, node: "b1", on: ["front"], ...RUNNING });
  return { view, put, web, onB, remove: (table, before) => view.note({ table, before }) };
}

test("a preview's task stays confined while it stops, and follows the open hosts", () => {
  const { view, put, remove, web, onB } = world();
  const stack = (openHosts) => ({ id: "s", owner: "p", preview: { isConfined: true, openHosts } });
  const confinement = () => view.rowsOf("b").member("t1/front").confinement;
  put("ownedStack", stack([]));
  put("service", { ...web, owner: "p" });
  put("task", onB);
  put("ownedStack", stack(["a.example"]));
  remove("service", web);
  put("task", { ...onB, desiredState: "remove" });
  expect(confinement()).toEqual({ previewId: "p", openHosts: ["a.example"] });
  put("ownedStack", stack(["all"]));
  expect(confinement()).toBeUndefined();
});

test("a host-mode port is private on its task's node alone, until that task has ended", () => {
  const { view, put, remove, web, onB } = world();
  const Ports = [{ TargetPort: 5432, PublishedPort: 5432, PublishMode: "host" }];
  const db = {
    ...web,
    spec: { ...web.spec, EndpointSpec: { Ports } },
    privatePorts: ["5432:5432/tcp"],
  };
  const running = { ...onB, specVersion: db.specVersion, endpointPorts: Ports.map(portOf) };
  const privateOn = (id) => {
    const cursor = view.open(id, () => {});
    const { privatePorts } = cursor.next(() => view.rowsOf(cursor.networkHost), 0);
    return privatePorts?.ports.map(({ publishedPort }) => publishedPort);
  };
  put("service", db);
  put("specRevision", revision(db));
  put("task", running);
  expect([privateOn("a1"), privateOn("b1")]).toEqual([undefined, [5432]]);
  remove("service", db);
  put("task", { ...running, desiredState: "remove" });
  expect(privateOn("b1")).toEqual([5432]);
  remove("task", running);
  expect(privateOn("b1")).toBeUndefined();
});
