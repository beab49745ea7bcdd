/** A site's rules through deploys, with the leader's real duties on virtual time. */
import { describe, expect, test } from "vitest";
import { siteRuleFindings } from "../../../manager/features/sites/rules/problems.ts";
import { checkSite } from "../../../manager/features/sites/site-check.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { EDGE_KEY } from "../../../shared/features/sites/sites-topic.ts";
import { site, world } from "./scripted-edges.ts";

const RUNNING = { kind: "edge", state: "running", version: "3.2.0", problem: "" };

describe("a site's rules", () => {
  const ALLOW = { Labels: { "skep.http.allow": "192.0.2.0/24" } };
  const OPEN = { Labels: { "skep.http.allow": "off" } };
  const RULES = { allow: ["192.0.2.0/24"] };

  async function upgraded() {
    const all = await world();
    for (const id of ["a", "b", "c"])
      await all.change(id, id === "a" ? { "skep.edge": "on" } : {}, "0.5.0");
    return all;
  }

  test("outlast their label until the outdated tasks have ended, also through another deploy", async () => {
    const { cluster, orderOf } = await upgraded();
    await cluster.send(site(1, undefined, ALLOW));
    await cluster.run(20);
    const [old] = cluster.running("web");
    await cluster.send(site(2, undefined, OPEN));
    await cluster.send(site(3));
    while (cluster.running("web").some(({ id }) => id === old.id)) {
      expect(orderOf().rules).toEqual(RULES);
      await cluster.run(0.5);
    }
    await cluster.run(20);
    expect(orderOf()).toMatchObject({ kind: "site" });
  });

  test.for(["fails", "is aborted"])("that come during an update stay when it %s", async (end) => {
    const { cluster, orderOf } = await upgraded();
    await cluster.send(site(1));
    await cluster.run(20);
    const UpdateConfig = { Parallelism: 1, FailureAction: "rollback" } as const;
    await cluster.send(site(2, undefined, { UpdateConfig }, "slow"));
    await cluster.run(1);
    await cluster.send(site(2, undefined, { UpdateConfig, ...ALLOW }, "slow"));
    await cluster.run(0.5);
    if (end === "is aborted") await cluster.act("web", "abort-update");
    else {
      const tasks = cluster.store.view((tx) => [...tx.all("task")]);
      await cluster.crash(tasks.find((task) => isWanted(task) && task.specVersion > 1));
    }
    await cluster.run(60);
    expect([cluster.images("web"), orderOf().rules]).toEqual([["web:1"], RULES]);
  });

  test("keep the routed port from being published while they protect old tasks", async () => {
    const { cluster } = await upgraded();
    await cluster.send(site(1, undefined, ALLOW));
    await cluster.run(20);
    const EndpointSpec = { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] };
    const published = site(2, undefined, { EndpointSpec, ...OPEN });
    await expect(cluster.send(published)).rejects.toThrow(/skep.http.allow.*port 80 is published/);
    await cluster.send(site(2, undefined, OPEN));
    await expect(cluster.send(published)).rejects.toThrow("the old tasks keep this rule");
    await cluster.run(30);
    await cluster.send(published);
  });

  test("end at once if no task is replaced, and do not return with the next deploy", async () => {
    const { cluster, orderOf } = await upgraded();
    for (const [spec, rules] of [
      [site(1, undefined, ALLOW), RULES],
      [site(1, undefined, OPEN)],
      [site(2)],
    ]) {
      await cluster.send(spec);
      await cluster.run(0.5);
      expect(orderOf().rules).toEqual(rules);
      await cluster.run(20);
    }
  });

  test("come with a warning of each edge that may not have them", async () => {
    const { cluster, views, list, report } = await upgraded();
    await cluster.send(site(1));
    await cluster.run(20);
    const stored = cluster.service("web");
    const spec = { ...stored.spec, Labels: { ...stored.spec.Labels, ...ALLOW.Labels } };
    const warnings = () => cluster.store.view((tx) => checkSite(tx, spec, stored, 0, views));
    const silent = [expect.stringContaining("no report from the edge host-a")];
    expect(warnings()).toEqual(silent);
    await cluster.send(site(1, undefined, ALLOW));
    expect(list().Warnings).toEqual(silent);
    report("a", EDGE_KEY, RUNNING);
    expect([warnings(), list().Warnings]).toEqual([[], []]);
  });

  test("let nobody in without their secret, and an invalid label is named", async () => {
    const { cluster, orderOf, list, report } = await upgraded();
    await cluster.send(site(1));
    // 0.3.0 has stored these labels unchecked.
    const labels = { "skep.http.auth": "secret:gone", "skep.http.rate": "few" };
    await cluster.store.update((tx) => {
      const { spec, ...service } = tx.get("service", cluster.service("web").id);
      tx.update("service", {
        ...service,
        spec: { ...spec, Labels: { ...spec.Labels, ...labels } },
      });
    });
    await cluster.run(20);
    report("a", EDGE_KEY, RUNNING);
    expect(orderOf().rules).toEqual({ users: [] });
    expect(list().Routes[0].Problem).toContain(
      "nobody can enter, because the secret gone does not exist",
    );
    expect(list().Warnings).toEqual([expect.stringContaining("web: skep.http.rate has no effect")]);
    const problems = () =>
      cluster.store.view((tx) => siteRuleFindings({ tx, now: 0, hasLasted: () => true }));
    expect(problems()[0].title).toBe("The site s_web refuses every password");
    expect(problems()[0].services[0].isDown).toBe(true);
    await cluster.store.update((tx) => {
      const { spec, ...service } = cluster.service("web");
      const EndpointSpec = { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] };
      tx.update("service", { ...service, spec: { ...spec, EndpointSpec } });
    });
    expect(problems()[0].title).toBe("Visitors can get around the rules of s_web");
    expect(problems()[0].services[0].isDown).toBeUndefined();
  });
});

describe("the exceptions to a password", () => {
  const AUTH = { "skep.http.auth": "secret:users" };
  const EXCEPT = { "skep.http.auth.except": "192.0.2.0/24" };
  const COOKIE = { "skep.http.auth.cookie": "on" };
  const locked = (version: number, Labels = {}, more = {}) =>
    site(version, undefined, { Labels: { ...AUTH, ...Labels }, ...more });

  async function serving(spec) {
    const all = await world();
    for (const id of ["a", "b", "c"])
      await all.change(id, id === "a" ? { "skep.edge": "on" } : {}, "0.5.0");
    await all.cluster.setSecret("s_users", "ada:x\nbob:y");
    await all.cluster.send(spec);
    await all.cluster.run(20);
    return all;
  }

  test("keep a cookie under a new leader, until its password or the root's key changes", async () => {
    const { cluster, orderOf, elect } = await serving(locked(1, COOKIE));
    const { digests } = orderOf().rules.cookies;
    const kept = async () => {
      await cluster.run(1);
      return digests.map((one) => orderOf().rules.cookies.digests.includes(one));
    };
    elect();
    expect(await kept()).toEqual([true, true]);
    await cluster.setSecret("s_users", "ada:new\nbob:y", true);
    expect(await kept()).toEqual([false, true]);
    await cluster.store.update((tx) => {
      const [stored] = tx.all("cluster");
      tx.update("cluster", { ...stored, rootCa: { ...stored.rootCa, keyPem: "NEW" } });
    });
    expect(await kept()).toEqual([false, false]);
  });

  test("do not return when the update that has removed them fails", async () => {
    const { cluster, orderOf } = await serving(locked(1, { ...EXCEPT, ...COOKIE }));
    expect(orderOf().rules.except).toEqual(["192.0.2.0/24"]);
    await cluster.send(locked(2, COOKIE, { UpdateConfig: { FailureAction: "rollback" } }));
    await cluster.run(2);
    expect(orderOf().rules.except).toBeUndefined();
    const tasks = cluster.store.view((tx) => [...tx.all("task")]);
    await cluster.crash(tasks.find((task) => isWanted(task) && task.specVersion > 1));
    await cluster.run(60);
    expect(cluster.service("web").updateStatus.state).toBe("rollback_completed");
    expect(Object.keys(orderOf().rules)).toEqual(["users", "cookies"]);
  });

  test("that an older Skep has stored open nothing until the next update", async () => {
    const { cluster, orderOf, list } = await serving(locked(1));
    await cluster.store.update((tx) => {
      tx.update("service", { ...cluster.service("web"), spec: locked(1, EXCEPT) });
    });
    await cluster.run(1);
    expect(Object.keys(orderOf().rules)).toEqual(["users"]);
    expect(list().Routes[0].Rules).toEqual({ auth: "secret:users" });
    expect(list().Warnings.join()).toContain("skep.http.auth.except has no effect");
    await cluster.send(locked(1, EXCEPT));
    await cluster.run(1);
    expect(orderOf().rules.except).toEqual(["192.0.2.0/24"]);
  });
});
