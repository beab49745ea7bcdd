import { expect, test } from "vitest";
import { adviceLines } from "./problem-text.ts";

const [a, b] = ["a", "b"].map((name) => ({ id: name, name }));
const address = (command, { kind, node }) => `${kind} ${node?.name}: ${command}`;
const lineFor = (next) =>
  adviceLines({ cause: "", next: { text: "Look.", ...next }, nodes: [a, b] }, { address })
    .at(-1)
    .trim();

test("a command goes where its author has said, whatever the problem's first node is", () => {
  expect(lineFor({ command: "du", runsOn: { kind: "system", node: b } })).toBe("system b: du");
});

test("an older manager's command for a system goes to the problem's first node", () => {
  expect(lineFor({ command: "du" })).toBe("system a: du");
});
