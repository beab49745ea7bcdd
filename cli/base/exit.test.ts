import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ClusterError } from "../../shared/util/errors.ts";
import { asCliError } from "./exit.ts";

test("a refusal of shared code and a missing file are sentences, and a bug is none", () => {
  const unsafe = new ClusterError("PERMISSION_DENIED", "/tmp/x can be written to by other users");
  expect(asCliError(unsafe)).toMatchObject({ exitCode: 1, message: unsafe.message });
  let missing: unknown;
  try {
    readFileSync("/no/such/ca.pem");
  } catch (error) {
    missing = error;
  }
  expect(asCliError(missing)?.message).toBe("/no/such/ca.pem: no such file or directory");
  expect(asCliError(new TypeError("x is undefined"))).toBeUndefined();
});
