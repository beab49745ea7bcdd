import { expect, test } from "vitest";
import { app, shopForTest } from "./testing.ts";

/** As a Compose file without `restart`. */
const WITHOUT_RESTART = { TaskTemplate: { RestartPolicy: { Condition: "none" } } };

async function shopWithVersions() {
  const shop = await shopForTest();
  const deploy = (value: number) =>
    shop.deploy({ Services: [app("web", { Env: [`V=${value}`] }, WITHOUT_RESTART)] });
  /** Does what the orchestrator does at the end of an update. */
  const end = (state: string) =>
    shop.store.update((tx) => {
      const updateStatus = { state, startedMs: 0, message: "" };
      tx.update("service", { ...shop.service("shop_web"), updateStatus });
    });
  const images = (query = "") => shop.ok("GET", `/skep/v1/stacks/shop/images${query}`);
  return { ...shop, deploy, end, images };
}

test("gives the version that runs once it has come up, and an earlier one by its number", async () => {
  const { deploy, end, images } = await shopWithVersions();
  await deploy(1);
  await expect(images()).rejects.toThrow("shop_web does not run with it");
  await end("completed");
  expect(await images()).toMatchObject({ Version: 1, Services: [{ Name: "shop_web" }] });
  await deploy(2);
  await end("paused");
  await expect(images()).rejects.toThrow("version 2 of shop has not come up");
  expect(await images("?version=1")).toMatchObject({ Version: 1 });
  await expect(images("?version=9")).rejects.toThrow("shop has no version 9");
});

test("gives no registry login with the images, and a promoted service keeps its own", async () => {
  const { ok, end, images, service } = await shopWithVersions();
  const deploy = (stack, Image, RegistryAuth) => {
    const Labels = { "com.docker.stack.namespace": stack };
    const Spec = { Services: [{ ...app("web", { Image }), Name: `${stack}_web`, Labels }] };
    return ok("POST", `/skep/v1/stacks/${stack}/deploy`, { Spec, RegistryAuth });
  };
  const tested = `registry.test/app:1@sha256:${"2".repeat(64)}`;
  await deploy("live", tested.replaceAll("22", "11"), { live_web: btoa("of live") });
  await deploy("shop", tested, { shop_web: btoa("of shop") });
  await end("completed");
  const answer = await images();
  expect(JSON.stringify(answer)).not.toMatch(/registryAuth|of shop|b2Ygc2hvc/i);
  await deploy("live", answer.Services[0].TaskTemplate.ContainerSpec.Image, {});
  const { spec, registryAuth } = service("live_web");
  expect(spec.TaskTemplate.ContainerSpec.Image).toBe(tested);
  expect(Buffer.from(registryAuth).toString()).toBe("of live");
});

test("remembers the versions that had failed when they were replaced, also the first", async () => {
  const { deploy, end, images } = await shopWithVersions();
  for (const [value, state] of ["paused", "completed", "paused", "completed"].entries()) {
    await deploy(value);
    await end(state);
  }
  const asked = await Promise.allSettled([1, 2, 3, 4].map((one) => images(`?version=${one}`)));
  expect(asked.map(({ status }) => status === "fulfilled")).toEqual([false, true, false, true]);
});

test("does not pass off the version before as the last deploy, after a service has gone back", async () => {
  const { deploy, end, images, update, service } = await shopWithVersions();
  for (const value of [1, 2]) {
    await deploy(value);
    await end("completed");
  }
  await update("shop_web", () => service("shop_web").previousSpec);
  await end("rollback_completed");
  await expect(images()).rejects.toThrow(
    "version 2 of shop has not come up: shop_web has gone back",
  );
});
