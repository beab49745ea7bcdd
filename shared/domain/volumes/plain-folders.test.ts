import { expect, test } from "vitest";
import { mayTie, plainFoldersOf, withNotedScratch } from "./plain-folders.ts";

const binding = (...Sources: string[]) => ({
  Name: "db",
  TaskTemplate: { ContainerSpec: { Mounts: Sources.map((Source) => ({ Type: "bind", Source })) } },
});

test("each slot has a folder of its own if the path names the slot", () => {
  const spec = binding("/srv/{{.Task.Slot}}/", "/srv/{{.Node.ID}}", "/var/run/docker.sock");
  expect(plainFoldersOf(spec, "id", 2)).toMatchObject([{ name: "db:/srv/2", perSlot: true }]);
});

test("the machine's programs and root certificates are no plain folders", () => {
  const spec = binding("/usr/bin/docker", "/usr/local/bin/docker-compose", "/etc/pki/ca-trust");
  expect(plainFoldersOf(spec, "id", 1)).toEqual([]);
});

test("a folder below /tmp may tie unless the docker CLI has added it", () => {
  const ofDocker = binding("/tmp/old");
  const spec = withNotedScratch(binding("/tmp/old", "/tmp/new", "/srv/pg"), ofDocker);
  expect(spec.Labels).toEqual({ "skep.paths": '{"/tmp/new":{}}' });
  const ties = ["/tmp/old", "/tmp/new", "/srv/pg"].map((path) => mayTie(spec, path, false));
  expect(ties).toEqual([false, true, true]);
  expect(mayTie(ofDocker, "/tmp/old", true)).toBe(true);
});
