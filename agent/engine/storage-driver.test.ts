import { expect, test } from "vitest";
import { flushEngine } from "./storage-driver.ts";

test("a flush takes the folder above one that skepd can't see, and reports other errors", async () => {
  await expect(flushEngine({ DockerRootDir: "/dev/no/such/folder" })).resolves.toBeUndefined();
  await expect(flushEngine({ DockerRootDir: "/dev/null/docker" })).rejects.toThrow(
    "Not a directory",
  );
});
