/** A volume that somebody removes at its node's engine. */
import { expect, test } from "vitest";
import { Operator, SERVICE } from "../volumes/data-model/operator.ts";
import { STACK } from "../volumes/data-model/project/compose-file.ts";

const running = ({ hosts }) => hosts.flatMap(({ machine }) => machine.running);

async function after(line: string) {
  const operator = await Operator.start("plain");
  await operator.type(line);
  await operator.sleep(8);
  const { cluster } = operator;
  return { operator, cluster, home: cluster.host("b") };
}

test.each([0, 8])("a deploy %i seconds after the removal starts afresh", async (seconds) => {
  const { operator, cluster, home } = await after(`skep stack rm ${STACK}`);
  home.machine.prune(() => true);
  await operator.sleep(seconds);
  await operator.deploy(0);
  await operator.sleep(15);
  expect(running(cluster)).toEqual([SERVICE]);
});

test("a deploy waits for a volume that has vanished without a removal", async () => {
  const { operator, cluster, home } = await after(`skep stack rm ${STACK}`);
  home.machine.engineVolumes.delete("data");
  await operator.deploy(0);
  await operator.sleep(15);
  expect([running(cluster), cluster.homes()["data"]]).toEqual([[], home.nodeId]);
});

test("a service that had the volume at its removal waits for it", async () => {
  const { operator, cluster, home } = await after(`skep service scale -d ${SERVICE}=0`);
  home.machine.prune(() => true);
  await operator.sleep(8);
  await operator.deploy(0);
  await operator.sleep(15);
  expect([running(cluster), cluster.homes()["data"]]).toEqual([[], home.nodeId]);
});

test("the removal of another node's volume of that name leaves the home", async () => {
  const { operator, cluster, home } = await after(`skep stack rm ${STACK}`);
  const { machine } = cluster.host("c");
  await machine.engine.create("data", { labels: {}, options: {} });
  await machine.engine.remove("data");
  await operator.sleep(8);
  expect(cluster.homes()["data"]).toBe(home.nodeId);
});
