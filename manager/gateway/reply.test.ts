import { expect, test } from "vitest";
import { MANAGERS_HEADER } from "../../shared/features/access/api.ts";
import { managersHeader } from "./reply.ts";

test("the header of the managers changes with the names and the number of the logins' port", () => {
  const headerWith = (accessPort) => {
    const tx = { by: () => [{ id: "a", status: { state: "ready" } }], all: () => [{ accessPort }] };
    const store = { view: (read) => read(tx) };
    return managersHeader({ [MANAGERS_HEADER]: "ask" }, { store })[MANAGERS_HEADER];
  };
  const open = { port: 2378, names: [] };
  const ports = [undefined, open, { ...open, names: ["b.example.com"] }, { ...open, port: 443 }];
  expect(new Set(ports.map(headerWith)).size).toBe(4);
  expect(headerWith({ ...open })).toBe(headerWith(open));
});
