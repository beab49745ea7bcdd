/** Containers, their updates and stacks, on a manager and a worker that share one engine. */
import { afterAll, beforeAll, describe } from "vitest";
import { containerSpec } from "../core/containers/container-spec.ts";
import { passthrough } from "../core/containers/passthrough.ts";
import { stacks } from "../core/containers/stacks.ts";
import { updates } from "../core/containers/updates.ts";
import { ContainerCluster } from "../lib/container-cluster.ts";
import { unavailable } from "../lib/machine.ts";

// The first expects no secrets and configs of others, and the last leaves a container.
const PARTS = { stacks, "container spec": containerSpec, updates, "the docker CLI": passthrough };

describe.skipIf(unavailable("docker", "dockerd", "busybox", "curl"))("containers:", () => {
  let world: ContainerCluster;
  beforeAll(async () => {
    world = await ContainerCluster.start({ managers: 1, workers: 1 });
  });
  afterAll(() => world?.stop());

  describe.each(Object.entries(PARTS))("%s:", (_name, declare) => {
    afterAll(async () => {
      const services = await world.docker("service", "ls", "--format", "{{.Name}}");
      if (services !== "") await world.remove(...services.split("\n"));
    });
    declare(() => world);
  });
});
