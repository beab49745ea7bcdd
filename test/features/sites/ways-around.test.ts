/** Every way by which a spec comes into effect leaves a protected site closed. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { returnToVersion } from "../../../manager/control/update-actions.ts";
import { isProtected } from "../../../manager/features/sites/rules/in-force.ts";
import { rollBackStack } from "../../../manager/features/stacks/rollback.ts";
import { startServices, stopServices } from "../../../manager/features/stop/actions.ts";
import { NO_VIEWS } from "../../../manager/topics/duty-views.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { hasRules } from "../../../shared/features/sites/rule-labels.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { IS_LONG } from "../../lib/later.ts";
import { member } from "../../lib/order-cluster.ts";
import { reviewed } from "../../lib/review.ts";
import { site, world } from "./scripted-edges.ts";

const ALLOW = { "skep.http.allow": "192.0.2.0/24" };
const OPEN = { "skep.http.allow": "off" };
const CANARY = { "skep.update.canary": "1" };
const UpdateConfig = { Parallelism: 1, FailureAction: "rollback", Order: "start-first" };
const Mode = { Replicated: { Replicas: 2 } };
const publishing = (PublishMode = "ingress", TargetPort = 80) => ({
  EndpointSpec: { Ports: [{ TargetPort, PublishedPort: 8080, PublishMode }] },
});
const web = (version: number, Labels = {}, more = {}) =>
  site(version, undefined, { Labels, Mode, UpdateConfig, ...more });

async function shop(...specs) {
  const { cluster, change, orderOf, edges } = await world();
  for (const id of ["a", "b", "c"])
    await change(id, id === "a" ? { "skep.edge": "on" } : {}, "0.5.0");
  for (const spec of specs) {
    await cluster.deploy([spec]);
    await cluster.run(30);
  }
  const context = () => ({ ...cluster.context, client: "" });
  const liveTasks = () =>
    cluster.store
      .view((tx) => tx.by("task", "service", cluster.service("web").id))
      .filter(({ status }) => !isTerminal(status.state));
  const ask = (action) =>
    cluster.store.update((tx) => action({ Services: ["s_web"] })(tx, context().now, context()));
  return {
    cluster,
    orderOf,
    liveTasks,
    end: () => [cluster.stop(), edges.lead.abort()],
    stop: () => ask(stopServices),
    start: () => ask(startServices),
    returnTo: (To: number) =>
      cluster.store.update((tx) =>
        reviewed(tx, context(), (own) => returnToVersion(tx, cluster.service("web"), own, { To })),
      ),
    async crash(choose = (all) => all.at(-1)): Promise<void> {
      const live = liveTasks().filter(isWanted);
      const task = choose(live.toSorted((a, b) => a.specVersion - b.specVersion));
      if (task !== undefined) await cluster.crash(task);
    },
    /** Lists the ports at which the mesh or a task's node takes requests past the edges. */
    openPorts: () =>
      [
        ...cluster.service("web").endpoint.ports,
        ...liveTasks()
          .flatMap(({ endpointPorts }) => endpointPorts)
          .filter(({ publishMode }) => publishMode === "host"),
      ].filter(({ targetPort }) => targetPort === 80),
  };
}

describe("a version that publishes the routed port", () => {
  const ROLLBACKS = {
    "docker service rollback": ({ cluster }) => cluster.rollBack("web"),
    "skep service rollback --to": ({ returnTo }) => returnTo(1),
    "skep stack rollback": async ({ cluster }) => {
      const context = { ...cluster.context, subject: "s", client: "", views: NO_VIEWS };
      const act = rollBackStack({ To: 1 });
      const { answer } = await cluster.store.update((tx) => act(tx, context.now, context));
      throw new Error(JSON.stringify(answer.Refusals));
    },
  };

  test.for(Object.keys(ROLLBACKS))("does not return by %s", async (way) => {
    const all = await shop(web(1, {}, publishing()), web(2, ALLOW));
    await expect(ROLLBACKS[way](all)).rejects.toThrow(/skep.http.allow.*port 80 is published/);
    expect([all.openPorts(), all.orderOf().kind]).toEqual([[], "protected"]);
  });

  test("returns once the rule has been removed", async () => {
    const all = await shop(web(1, {}, publishing()), web(2, ALLOW), web(2, OPEN));
    await all.returnTo(1);
    await all.cluster.run(30);
    expect(all.cluster.images("web")).toEqual(["web:1", "web:1"]);
  });

  const EARLIER = {
    "a site": web(1, {}, publishing()),
    "a site whose route names no port": site(1, "shop.test", { Mode, ...publishing() }),
    "no site": member("web", 1, "slow", { Mode, ...publishing() }),
  };

  test.for(Object.keys(EARLIER))("of %s does not return after a failed update", async (kind) => {
    const { cluster, crash, openPorts, orderOf } = await shop(EARLIER[kind]);
    await cluster.send(web(2, ALLOW));
    await cluster.run(2);
    await crash();
    await cluster.run(30);
    expect([openPorts(), orderOf().kind]).toEqual([[], "protected"]);
    expect(cluster.images("web")).toContain("web:1");
    expect(cluster.service("web").updateStatus).toMatchObject({
      state: "paused",
      message: expect.stringContaining("the previous spec publishes the routed port 80"),
    });
    await expect(cluster.act("web", "abort-update")).rejects.toThrow("port 80 is published");
    await cluster.send(web(1, ALLOW));
    await cluster.run(30);
    expect(cluster.images("web")).toEqual(["web:1", "web:1"]);
  });

  test("gets no task beside a canary when a stopped service starts", async () => {
    const { cluster, stop } = await shop(web(1, {}, publishing("host")));
    await stop();
    await cluster.run(10);
    await expect(cluster.send(web(2, { ...ALLOW, ...CANARY }))).rejects.toThrow("in host mode");
    await cluster.send(web(2, ALLOW));
  });
});

test("a failed update goes back to a version that publishes another port", async () => {
  const { cluster, crash, orderOf } = await shop(web(1, {}, publishing("ingress", 22)));
  await cluster.send(web(2, ALLOW));
  await cluster.run(2);
  await crash();
  await cluster.run(60);
  const { state } = cluster.service("web").updateStatus;
  expect([state, orderOf().kind]).toEqual(["rollback_completed", "protected"]);
});

test("no sequence of commands and failures publishes the routed port of a protected site", async () => {
  const spec = fc
    .tuple(
      fc.integer({ min: 1, max: 3 }),
      fc.constantFrom([ALLOW, {}], [OPEN, {}], [OPEN, publishing()], [OPEN, publishing("host")]),
      fc.constantFrom({}, {}, CANARY, { "skep.after": "db:healthy", "skep.after.updates": "on" }),
    )
    .map(([version, [rule, ports], Labels]) => web(version, { ...rule, ...Labels }, ports));
  const COMMANDS = {
    rollback: ({ cluster }) => cluster.rollBack("web"),
    "rollback to 1": ({ returnTo }) => returnTo(1),
    "stack rollback": ({ cluster }) => cluster.rollBackStack(),
    abort: ({ cluster }) => cluster.act("web", "abort-update"),
    promote: ({ cluster }) => cluster.act("web", "promote-update"),
    stop: ({ stop }) => stop(),
    start: ({ start }) => start(),
    "crash new": ({ crash }) => crash(),
    "crash old": ({ crash }) => crash((tasks) => tasks[0]),
  };
  const step = fc.tuple(
    fc.oneof(spec, fc.constantFrom(...Object.keys(COMMANDS))),
    fc.constantFrom(1, 4, 40),
  );
  const holds = fc.property(spec, fc.array(step, { minLength: 8 }), async (first, steps) => {
    const all = await shop();
    const { cluster } = all;
    await cluster.send(member("db", 1), first);
    await cluster.run(10);
    /** Holds the tasks that a rule has protected at the last look. */
    let guarded = [];
    let [wasOpen, isGoingBack] = [false, false];
    const look = () => {
      const [service, live] = [cluster.service("web"), all.liveTasks().map(({ id }) => id)];
      const ports = all.openPorts();
      isGoingBack ||= service.updateStatus?.message.startsWith("update rolled back") === true;
      // A failed update goes back to its rules at once, and its open tasks end after that.
      const isClosing = wasOpen && isGoingBack;
      if ((hasRules(service.spec) && !isClosing) || guarded.some((id) => live.includes(id)))
        expect(ports).toEqual([]);
      wasOpen = ports.length > 0;
      isGoingBack &&= wasOpen;
      const isClosed = ports.length === 0 && cluster.store.view((tx) => isProtected(tx, service));
      guarded = isClosed ? live : [];
    };
    for (const [what, ticks] of steps) {
      look();
      await (COMMANDS[what]?.(all) ?? cluster.deploy([member("db", 1), what])).catch((error) => {
        if (!(error instanceof ClusterError)) throw error;
      });
      for (let tick = 0; tick < ticks; tick++) {
        look();
        await cluster.run(0.5);
      }
    }
    all.end();
  });
  await fc.assert(holds, { numRuns: IS_LONG ? 100 : 10 });
});
