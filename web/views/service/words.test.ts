import { expect, test } from "vitest";
import { liveTask } from "../../testing.ts";
import { capitalized, changeWords, shortImage } from "./change-words.ts";
import { withoutPasswords } from "./passwords.ts";
import { failureText, taskWord } from "./task-words.ts";

const DIGEST = `sha256:${"ab".repeat(32)}`;

test.each([
  [
    "Image Shop:1 → Shop:2, Env, RestartPolicy",
    "image Shop:1 → Shop:2, environment, restart policy",
  ],
  ["Replicas 2 → 5, image content", "replicas 2 → 5, image content"],
  ["", ""],
])("words the changes %j", (fields, expected) => {
  expect(changeWords(fields)).toBe(expected);
});

test.each([
  [`nginx:1.27@${DIGEST}`, "nginx:1.27"],
  [`registry.test:5000/web@${DIGEST}`, "registry.test:5000/web@sha256:abababababab"],
  [DIGEST, "sha256:abababababab"],
])("shortens the image %s", (image, expected) => {
  expect(shortImage(image)).toBe(expected);
});

test("leaves a name at the start of a message as it is", () => {
  expect(["no leader", "shop_web waits", "a.test fails"].map(capitalized)).toEqual([
    "No leader",
    "shop_web waits",
    "a.test fails",
  ]);
});

test.each([
  ["POSTGRES_PASSWORD", "hunter2", "•"],
  ["SECRET_KEY_BASE", "hunter2", "•"],
  ["PGPASSWORD", "hunter2", "•"],
  ["POSTGRES_PASSWORD_FILE", "/run/secrets/db", "/run/secrets/db"],
  ["KEYCLOAK_URL", "https://id.test:8443/a@b", "https://id.test:8443/a@b"],
  ["URL", "redis://:hunter@2@cache/0", "redis://:•@cache/0"],
  [
    "OPTIONS",
    "--requirepass hunter2 --port 1 token=abc,x=1",
    "--requirepass • --port 1 token=•,x=1",
  ],
  ["TOKEN", "", ""],
])("hides the password in %s=%s", (Name, value, expected) => {
  const shown = withoutPasswords({ Group: "Environment", Name, IsPrivate: true }, value);
  expect(shown.replace(/•+/g, "•")).toBe(expected);
});

test.each([
  [{ state: "failed", exitCode: 3, message: "task: non-zero exit (3)" }, "Failed: exit code 3"],
  [
    { state: "failed", exitCode: 137, message: "task: non-zero exit (137): out of memory" },
    "Failed: exit code 137, out of memory",
  ],
  [
    { state: "rejected", message: `no such image: ${DIGEST}` },
    "Rejected: no such image: sha256:abababababab",
  ],
  [{ state: "complete", exitCode: 0 }, "Completed: "],
  [{ desired: "shutdown" }, "Stopping: "],
  [{ unhealthy: true }, "Unhealthy: "],
  [{ reason: { kind: "node-shutdown" } }, "Stopping: "],
  [{ outOfTouch: true, message: "node a is down" }, "Out of touch: node a is down"],
])("words the task %j", (fields, expected) => {
  const task = liveTask(fields);
  expect(`${taskWord(task)[0]}: ${failureText(task)}`).toBe(expected);
});
