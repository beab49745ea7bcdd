import { expect, test } from "vitest";
import { CliError, EXIT } from "../base/exit.ts";
import { awaitStack } from "./await-stack.ts";
import { node, resultOf, service, snapshotOf, task } from "./testing.ts";

const WEB = service("web", [task("t", "running", { ServiceID: "web" })]);
const ANSWERS = {
  "/services": [WEB],
  "/tasks": WEB.tasks,
  "/nodes": [node(1)],
  "/info": {},
  "/skep/v1/problems": { problems: [] },
  "/skep/v1/stacks/shop/rollback": { Findings: [] },
};

/** Each look at the clock moves it by two seconds. `before` may fail a request. */
function wait(
  before: (now: number, interrupt: AbortController) => void,
  timeoutMs = 60_000,
  answers = {},
  target = { name: "unix:///skep.sock", address: { kind: "unix" } },
) {
  const interrupt = new AbortController();
  const printed: string[] = [];
  let now = 0;
  const call = async (path: string) => {
    before(now, interrupt, path);
    return { ...ANSWERS, ...answers }[path];
  };
  const context = {
    api: () => ({ call, target }),
    write: (text: string) => printed.push(text),
    note: (text: string) => printed.push(text),
    rawNote: (text: string) => printed.push(text),
    interactive: false,
    signal: interrupt.signal,
    now: () => {
      now += 2_000;
      return now;
    },
  };
  const ended = awaitStack(context, "shop", resultOf(snapshotOf([WEB]), "create"), timeoutMs);
  return { ended, printed };
}

function lose(): never {
  throw new CliError(EXIT.unavailable, "no leader");
}

test("goes on after an election", async () => {
  const { ended, printed } = wait((now) => now < 10_000 && lose());
  await ended;
  expect(printed).toEqual([
    "no answer from the cluster, trying again: no leader\n",
    "· shop_web  1/1  started; watching that it stays up\n",
    "✔ shop_web  1/1  running\n",
    "shop is up.\n",
  ]);
});

test.each([
  ["dial", true],
  ["unix", false],
])("over %s, a manager is asked to wait for a change: %s", async (kind, asks) => {
  const paths = [];
  const answers = {
    "/nodes": [{ ...node(1), ManagerStatus: {} }],
    "/tasks": [task("t", "starting", { ServiceID: "web" })],
    "/skep/v1/why/shop_web": { Waiting: [] },
  };
  const target = { name: "ssh://box/skep.sock", address: { kind } };
  const { ended } = wait((_now, _interrupt, path) => paths.push(path), 20_000, answers, target);
  await expect(ended).rejects.toThrow("is not up");
  expect(paths.includes("/skep/v1/stacks/shop/change")).toBe(asks);
});

test("watches tasks that run at the timeout to the end", async () => {
  await expect(wait(() => {}, 1_000).ended).resolves.toBeUndefined();
});

test("says that the state is unknown if the cluster is silent at the timeout", async () => {
  await expect(wait(lose, 5_000).ended).rejects.toMatchObject({
    exitCode: EXIT.unavailable,
    message: "shop is deployed, but its state is unknown: no leader",
  });
});

test("says at Ctrl-C that the deploy goes on", async () => {
  await expect(wait((_, interrupt) => interrupt.abort()).ended).rejects.toMatchObject({
    exitCode: EXIT.interrupted,
    message: expect.stringContaining("The cluster continues with shop"),
  });
});

const GONE = {
  id: "gone",
  kind: "waiting-volume",
  title: "shop_web waits for its volume",
  cause: "The volume shop_data is gone.",
  needsAction: true,
  next: { text: "Restore its backup.", command: "skep volume restore shop_data" },
  services: [{ id: "web" }],
  nodes: [],
};

test("ends with a problem that needs a person, and offers its next step", async () => {
  const { ended } = wait(() => {}, 600_000, {
    "/tasks": [task("t", "ready", { ServiceID: "web", Err: "volume shop_data is gone" })],
    "/skep/v1/problems": { problems: [GONE] },
    "/skep/v1/why/shop_web": { Waiting: [] },
  });
  await expect(ended).rejects.toMatchObject({
    exitCode: EXIT.notConverged,
    message: expect.stringContaining(`shop did not come up.

shop_web: waits for its volume
  Cause:    The volume shop_data is gone.
  Next:     Restore its backup.
            skep volume restore shop_data
`),
  });
});

test("says that the stack is up only after the end of the problem that it has cured", async () => {
  const list = { problems: [GONE] };
  const cure = (now: number) => now > 22_000 && Object.assign(list, { problems: [] });
  const { ended, printed } = wait(cure, 600_000, { "/skep/v1/problems": list });
  await ended;
  expect(printed.slice(-2)).toEqual([
    "Waiting for the end of an earlier problem: shop_web waits for its volume\n",
    "shop is up.\n",
  ]);
});
