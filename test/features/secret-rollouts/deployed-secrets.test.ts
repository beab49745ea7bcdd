/** New data of a stack's secrets, sent before the services as the docker CLI sends them. */
import { expect, test } from "vitest";
import { rotatedSecretNotices } from "../../../manager/features/secret-rollouts/notices.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { member, OrderCluster } from "../../lib/order-cluster.ts";

type Reference = Awaited<ReturnType<OrderCluster["setSecret"]>>;

const using = (name: string, version: number, ...Secrets: Reference[]): ServiceSpec =>
  member(name, version, "serve", { TaskTemplate: { ContainerSpec: { Secrets } } });

/** Like `web:1 pw-old`. */
function pairOf(cluster: OrderCluster, name: string): string {
  const [task] = cluster.running(name);
  const { Image, Secrets = [] } = task ? cluster.containerOf(task) : {};
  return [Image, ...Secrets.map(({ SecretID }) => SecretID)].join(" ");
}

async function deployed(): Promise<OrderCluster> {
  const cluster = await OrderCluster.start();
  const old = await cluster.setSecret("pw", "old");
  const outside = { ...using("outside", 1, old), Labels: {} };
  await cluster.send(using("web", 1, old), using("other", 1, old), outside);
  await cluster.run(5);
  return cluster;
}

test("a slow deploy rolls its service once, and a rollback brings back what was deployed", async () => {
  const cluster = await deployed();
  const next = await cluster.setSecret("pw", "new");
  await cluster.run(10);
  expect(pairOf(cluster, "outside")).toBe("outside:1 pw-new");
  cluster.failOver();
  await cluster.run(50);
  expect(cluster.why("web")).toBe(
    "for its update by the deploy that changed secret pw; if none comes, it takes the new data in 240 s",
  );
  await cluster.send(using("web", 2, next));
  await cluster.run(10);
  expect([pairOf(cluster, "web"), cluster.starts("web:1"), cluster.why("web")]).toEqual([
    "web:2 pw-new",
    1,
    "",
  ]);
  await cluster.rollBack("web");
  await cluster.rollBack("outside");
  await cluster.run(300);
  expect(["web", "other", "outside"].map((name) => pairOf(cluster, name))).toEqual([
    "web:1 pw-old",
    "other:1 pw-new",
    "outside:1 pw-old",
  ]);
});

test("a rollout ends with the deploy's last call", async () => {
  const cluster = await deployed();
  const next = await cluster.setSecret("pw", "new");
  await cluster.run(10);
  await cluster.send(using("web", 2, next), using("other", 2, next));
  await cluster.run(1);
  const secrets = cluster.store.view((tx) => [...tx.all("secret")]);
  expect(secrets.map(({ rolloutAtMs }) => rolloutAtMs)).toEqual([undefined, undefined]);
});

test("a spec that followed by itself is no target of a rollback, also after a scaling", async () => {
  const cluster = await deployed();
  const next = await cluster.setSecret("pw", "new");
  await cluster.run(320);
  expect(pairOf(cluster, "web")).toBe("web:1 pw-new");
  await cluster.act("web", "restart");
  await cluster.run(10);
  await cluster.send({ ...cluster.service("web").spec, Mode: { Replicated: { Replicas: 2 } } });
  await cluster.send(using("web", 2, next));
  await cluster.run(15);
  expect(cluster.service("web").history).toEqual([1, 5]);
  await cluster.rollBack("web");
  await cluster.run(10);
  expect(pairOf(cluster, "web")).toBe("web:1 pw-old");
});

test("a service takes all secrets of an unfinished deploy at once", async () => {
  const cluster = await OrderCluster.start();
  const both = [await cluster.setSecret("key", "old"), await cluster.setSecret("cert", "old")];
  await cluster.send(using("web", 1, ...both));
  await cluster.setSecret("key", "new");
  await cluster.run(20);
  await cluster.setSecret("cert", "new");
  await cluster.run(320);
  expect([pairOf(cluster, "web"), cluster.starts("web:1")]).toEqual(["web:1 key-new cert-new", 2]);
});

test("skep secret set reaches a stack's services after 5 s, also during a deploy's wait", async () => {
  const cluster = await deployed();
  await cluster.setSecret("pw", "new");
  await cluster.run(20);
  await cluster.setSecret("pw", "set", true);
  await cluster.run(10);
  expect(pairOf(cluster, "web")).toBe("web:1 pw-set");
});

test("a stack's rollback skips the spec that followed by itself", async () => {
  const cluster = await deployed();
  const next = await cluster.setSecret("pw", "new");
  await cluster.run(320);
  await cluster.deploy([using("web", 2, next), using("other", 2, next)]);
  await cluster.run(10);
  await cluster.rollBackStack();
  await cluster.run(10);
  expect(pairOf(cluster, "web")).toBe("web:1 pw-old");
});

test("a rotation whose tasks fail goes back automatically", async () => {
  const cluster = await OrderCluster.start();
  const web = using("web", 1, await cluster.setSecret("pw", "old"));
  await cluster.send({ ...web, UpdateConfig: { FailureAction: "rollback" } });
  await cluster.run(5);
  await cluster.setSecret("pw", "wrong", true);
  await cluster.run(8);
  expect(pairOf(cluster, "web")).toBe("web:1 pw-wrong");
  await cluster.crash(cluster.running("web")[0]);
  await cluster.run(30);
  expect(pairOf(cluster, "web")).toBe("web:1 pw-old");
  expect(cluster.store.view((tx) => rotatedSecretNotices({ tx }))).toHaveLength(1);
});

test("a rollback does not undo the rotation of a secret outside any stack", async () => {
  const cluster = await deployed();
  await cluster.setSecret("pw", "new", true);
  await cluster.run(30);
  // 0.6.0 has marked no version.
  await cluster.store.update((tx) => {
    for (const one of [...tx.all("secret")]) tx.update("secret", { ...one, spec: { Name: "pw" } });
  });
  await expect(cluster.rollBack("outside")).rejects.toThrow("earlier data of the secret pw");
});
