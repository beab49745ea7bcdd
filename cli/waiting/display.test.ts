import { expect, test } from "vitest";
import { ProgressDisplay, type Terminal } from "./display.ts";

const line = (name: string, text: string, state = "waiting") => ({
  name,
  text,
  state,
  count: "0/1",
});

function displayOn(terminal: Terminal | false) {
  const written: string[] = [];
  return { written, display: new ProgressDisplay((text) => void written.push(text), terminal) };
}

test("writes a line for each change where there is no terminal", () => {
  const { written, display } = displayOn(false);
  display.show([line("db", "pulls"), line("web", "waits")]);
  display.show([line("db", "pulls"), line("web", "waits")]);
  display.show([line("db", "starts\u001b[2J"), line("web", "waits")]);
  display.show([line("db", "pulls"), line("web", "waits")]);
  display.warn("no answer");
  display.warn("no answer");
  display.finish();
  expect(written.join("")).toBe(
    "· db   0/1  pulls\n· web  0/1  waits\n· db   0/1  starts\ufffd[2J\nno answer\n",
  );
});

test("redraws no more than a terminal holds, and leaves all lines at the end", () => {
  const { written, display } = displayOn({ columns: 16, rows: 5 });
  const services = [line("a", "running", "done"), line("b", "waits for a node"), line("c", "x")];
  display.show(services);
  display.finish();
  expect(written[0]).toContain("· b  0/1  waits…\n· c  0/1  x\n  and 1 more\n");
  expect(written[1]).toBe(
    "\r\u001b[3A\u001b[J✔ a  0/1  running\n· b  0/1  waits for a node\n· c  0/1  x\n",
  );
});
