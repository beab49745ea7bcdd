import { expect, test } from "vitest";
import type { skep } from "../../proto/messages.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { networkUpdate } from "../../test/lib/network-values.ts";
import { NameIndex } from "./name-index.ts";
import { resolve, taskAsker } from "./resolve.ts";

type Row = skep.v1.NetworkMember.$Properties;

const ID = "0123456789ab";
const STARTING = { ready: false };
const LEAVING = { ready: false, leaving: true };
const fromNode = (hostname: string): Row => ({ hostname, hostnameFromNode: true });
const attached = (...aliases: string[]): Row => ({ serviceId: "", aliases });

/**
 * Task 1 asks. It is on networks a and b, and service `db` (dnsrr) is on b. Task N has the address
 * 10.0.0.N on a, or 10.0.1.N on b. Returns the tasks' numbers.
 */
function ask(question: string, rows: Record<number, Row>, checkedNames: string[] = []): string {
  const row = (n: string, more: Row): Row => {
    const networkId = more.networkId ?? "b";
    const addresses = [`10.0.${networkId === "a" ? 0 : 1}.${n}/24`];
    const place = { id: `t${n}/${networkId}`, taskId: `t${n}`, networkId, addresses };
    return { ...place, serviceId: "other", taskName: `s.${n}.t${n}`, ready: true, ...more };
  };
  const index = new NameIndex();
  index.apply(
    networkUpdate({
      networks: ["a", "b"].map((id, at) => ({
        ...{ id, name: id, subnets: [{ subnet: `10.0.${at}.0/24`, gateway: `10.0.${at}.200` }] },
      })),
      services: [
        { id: "db", name: "db", networkIds: ["b"] },
        ...[90, 91].map((n) => ({
          ...{ id: `s${n}`, name: `s${n}`, hostname: "shop", networkIds: ["b"] },
          virtualIps: [{ networkId: "b", addr: `10.0.1.${n}/24` }],
        })),
        {
          ...{ id: "mail", name: "mail", hostname: "mail.org", networkIds: ["b"] },
          virtualIps: [{ networkId: "b", addr: "10.0.1.92/24" }],
        },
        ...["prod", "test"].map((stack) => ({
          ...{ id: stack, name: `${stack}_api`, stack, networkIds: ["a", "b"] },
          aliases: ["a", "b"].map((networkId) => ({ networkId, names: ["api"] })),
        })),
      ],
      members: [
        row("1", { ...(rows[1] === IN_TEST[1] && rows[1]), networkId: "a" }),
        ...Object.entries({ 1: {}, ...rows }).map(([n, more]) => row(n, more)),
      ],
    }),
  );
  const [name = "", type = "A"] = question.split(" ");
  const asker = { ...taskAsker(index, "t1" as TaskId, "n" as NodeId), checkedNames };
  const verdict = resolve(index, asker, { name, type }, 0);
  const shown = (records: readonly { readonly data: string }[]): string =>
    records.map(({ data }) => data.replace(/^10\.0\.\d\./, "")).join(" ");
  if (verdict.kind === "answer") return shown(verdict.records);
  if (verdict.kind !== "forward" || verdict.otherwise === undefined) return verdict.kind;
  return `outside, else ${shown(verdict.otherwise) || "no-data"}`;
}

const P = { hostname: "p" };
const SHOP = { serviceId: "s90", hostname: "shop" };
const MAIL = { serviceId: "mail", hostname: "mail.org" };
const DB = { serviceId: "db" };
const [PROD, TEST] = [{ serviceId: "prod" }, { serviceId: "test" }];
/** Task 1 belongs to the stack `test`, and is not ready, so that no answer has it. */
const IN_TEST = { 1: { ...TEST, ...LEAVING } };

test.each<[string, string, Record<number, Row>, string]>([
  ["the own stack's alias", "api", { ...IN_TEST, 2: PROD, 3: TEST }, "3"],
  ["no other stack while the own has no task", "api", { ...IN_TEST, 2: PROD }, "no-data"],
  ["the own stack's tasks", "tasks.api.b", { ...IN_TEST, 2: PROD, 3: TEST }, "3"],
  ["the own stack's host name", "db", { ...IN_TEST, 2: DB, 3: { ...TEST, hostname: "db" } }, "3"],
  ["another stack by its full name", "prod_api", { ...IN_TEST, 2: PROD }, "2"],
  ["all stacks to an outsider", "api", { 2: PROD, 3: TEST }, "2 3"],
  ["a host name", "P.", { 2: P }, "2"],
  ["a host name on its network", "p.b", { 2: P }, "2"],
  ["a host name of several tasks", "p", { 2: P, 3: P }, "2 3"],
  ["a host name before its task is healthy", "p", { 2: { ...P, ...STARTING } }, "2"],
  ["the old task until the new one is ready", "p", { 2: P, 3: { ...P, ...STARTING } }, "2"],
  ["the new task to itself", "p", { 2: P, 1: { ...P, ...STARTING } }, "1"],
  ["no task that is about to stop", "p", { 2: { ...P, ...LEAVING } }, "no-data"],
  ["a service's host name with its virtual address", "shop", { 2: SHOP }, "90"],
  ["the same before its task is healthy", "shop.b", { 2: { ...SHOP, ...STARTING } }, "90"],
  ["the same without any task", "shop", {}, "90 91"],
  ["the same beside another task's", "shop", { 2: SHOP, 3: { hostname: "shop" } }, "90 3"],
  ["the same with its tasks to its own tasks", "shop", { 1: SHOP, 2: SHOP }, "1 2"],
  ["a service's public host name while it has a task", "mail.org", { 2: MAIL }, "92"],
  ["the same while its task starts", "mail.org", { 2: { ...MAIL, ...STARTING } }, "92"],
  ["the same while its task stops", "mail.org", { 2: { ...MAIL, ...LEAVING } }, "92"],
  ["the same from outside while it has none", "mail.org", {}, "outside, else 92"],
  ["the same on its network while it has none", "mail.org.b", {}, "92"],
  ["a container's id", ID, { 2: { containerId: ID } }, "2"],
  ["a kept host name", ID, { 2: { aliases: [ID] } }, "2"],
  [
    "no kept host name that a preview has too",
    ID,
    { 2: { aliases: [ID] }, 3: { aliases: [ID] } },
    "no-data",
  ],
  [
    "no id that two nodes report",
    ID,
    { 2: { containerId: ID }, 3: { containerId: ID } },
    "no-data",
  ],
  [
    "an attached container's address",
    "2.1.0.10.in-addr.arpa PTR",
    { 2: attached("x", "y") },
    "x.b",
  ],
  ["no stopped container's address", "2.1.0.10.in-addr.arpa PTR", { 2: attached() }, "no-name"],
  ["a host name with dots", "p.example.org", { 2: { hostname: "p.example.org" } }, "2"],
  ["its TXT from outside", "p.org TXT", { 2: { hostname: "p.org" } }, "outside, else no-data"],
  ["a node's name", "node", { 2: fromNode("node") }, "2"],
  ["a node's name on its network", "node.b", { 2: fromNode("node") }, "2"],
  ["a node's name with dots from outside", "p.org", { 2: fromNode("p.org") }, "outside, else 2"],
  ["a starting task its service", "db", { 1: { ...DB, ...STARTING } }, "1"],
  ["a starting task the ready ones", "db", { 1: { ...DB, ...STARTING }, 2: DB }, "2"],
  ["a starting task no list with itself", "tasks.db", { 1: { ...DB, ...STARTING } }, "no-data"],
  ["others no starting task", "db", { 2: { ...DB, ...STARTING } }, "no-data"],
  ["others one with that host name", "db", { 2: { ...DB, ...STARTING, hostname: "db" } }, "2"],
])("answers %s", (_name, question, rows, expected) => {
  expect(ask(question, rows)).toBe(expected);
});

test("only the name that a health check uses leads to the starting task alone", () => {
  const rows = { 1: { ...DB, ...STARTING }, 2: DB };
  expect(["db", "db.b", "tasks.db"].map((name) => ask(name, rows, ["db"]))).toEqual([
    "1",
    "1",
    "2",
  ]);
});

test.each<[string, Row]>([
  ["db", DB],
  ["db.b", DB],
  ["tasks.db", DB],
  ["s.2.t2", {}],
  ["p", P],
  [ID, { containerId: ID }],
])("no node takes the name %s, on any network", (name, owner) => {
  for (const networkId of ["a", "b"]) {
    for (const posing of [fromNode(name), attached(name)]) {
      expect(ask(name, { 2: owner, 3: { ...posing, networkId } })).toBe("2");
    }
  }
});

test("a host name takes no service's or task's name", () => {
  for (const name of ["db", "tasks.db", "s.2.t2"]) {
    expect(ask(name, { 2: DB, 3: { hostname: name, networkId: "a" } })).toBe("2");
  }
});

test("a task that fails its traffic check keeps all names but its service's", () => {
  const standby = { serviceId: "db", ready: false, standby: true };
  const rows = { 2: { serviceId: "db" }, 3: { ...standby, hostname: "db3" } };
  expect(ask("db", rows)).toBe("2");
  expect(ask("tasks.db", rows).split(" ").toSorted()).toEqual(["2", "3"]);
  expect(ask("db3", rows)).toBe("3");
  expect(ask("db", { 1: standby, 3: { ...standby, hostname: "db" } })).not.toMatch(/\d/);
  expect(ask("db", { 1: standby }, ["db"])).toBe("1");
});
