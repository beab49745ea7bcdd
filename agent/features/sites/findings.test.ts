import { expect, test } from "vitest";
import { edgeFindings } from "./findings.ts";

const facts = (state, problem, more = {}) => ({
  report: { state, version: "3.2.1", problem },
  sites: 2,
  unsaved: "",
  closed: [],
  ...more,
});

test.each([
  ["an edge that serves", facts("running", ""), [/^ok HAProxy 3.2.1 serves 2 services$/]],
  ["a failed reload", facts("running", "it fails"), [/^warning .* but it fails$/]],
  ["a missing HAProxy", facts("missing", "install it"), [/^problem install it$/]],
  ["a taken port", facts("port-taken", "port 80 is taken"), [/^problem port 80 .* Free the port/]],
  ["a firewall", facts("running", "", { closed: [443] }), [/^ok/, /^warning .*open 443\/tcp /]],
  ["a full disk", facts("running", "", { unsaved: "no space" }), [/^ok/, /^warning no space/]],
])("describes %s", (_name, given, expected) => {
  const lines = edgeFindings(given).map(({ level, message }) => `${level} ${message}`);
  expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});
