import { createHmac } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { payloadOf } from "./formats.ts";
import { news, problem } from "./testing.ts";

const NOW = 1_800_000_000_000;
const render = (format, given) =>
  payloadOf({ format }, { id: "msg_1", createdMs: NOW, news: news(given) }, NOW);
const titleOf = ({ headers }) =>
  Buffer.from(/^=\?UTF-8\?B\?([\w+/=]+)\?=$/.exec(headers.title)[1], "base64").toString();

const web = problem("shop_web", {
  startedMs: NOW - 45_000,
  consequences: [{ text: "shop_web runs 0 of 1 replicas" }],
  evidence: { deploy: { version: 4, atMs: 0, by: "ada", changed: ["image shop:4 → shop:5"] } },
});
const ended = { ...problem("db"), startedMs: 0, endedMs: 180_000, times: 1 };

test("json is signed over its id, the attempt's time and its body", () => {
  const key = Buffer.alloc(32, 7);
  const receiver = { format: "json", secret: `whsec_${key.toString("base64")}` };
  const message = { id: "msg_1", createdMs: NOW, news: news({ started: [web], open: 1 }) };
  const { headers, body } = payloadOf(receiver, message, NOW + 60_999);
  const digest = createHmac("sha256", key).update(`msg_1.1800000060.${body}`).digest("base64");
  expect(headers).toEqual({
    "content-type": "application/json",
    "webhook-id": "msg_1",
    "webhook-timestamp": "1800000060",
    "webhook-signature": `v1,${digest}`,
  });
  expect(JSON.parse(body)).toEqual({
    type: "cluster.changed",
    timestamp: "2027-01-15T08:00:00.000Z",
    data: { summary: "[prod] Critical: shop_web keeps crashing", ...message.news },
  });
  expect(payloadOf(receiver, message, NOW).body).toBe(body);
});

test("ntfy gets what is wrong as the title, and the cause and the next step as the text", () => {
  const payload = render("ntfy", { started: [web] });
  expect(titleOf(payload)).toBe("[prod] Critical: shop_web keeps crashing");
  expect(payload.headers).toMatchObject({ priority: "high", tags: "red_circle" });
  expect(payload.body.split("\n")).toEqual([
    "Its process exits with code 3.",
    "• shop_web runs 0 of 1 replicas",
    "It began 45 seconds ago, after the deploy of version 4 by ada (image shop:4 → shop:5).",
    "Next: Read its log.",
    "skep logs shop_web",
  ]);
});

test("a choice has one command a line, and leaves out one that is too long", () => {
  const alternatives = [
    { command: `skep volume restore ${"x".repeat(400)}`, text: "Restore it." },
    { command: "skep volume forget x", text: "Start empty.", loses: "all of x" },
  ];
  const next = { text: "", intro: "It is gone.", alternatives };
  expect(
    render("ntfy", { started: [{ ...web, next }] })
      .body.split("\n")
      .slice(3),
  ).toEqual([
    "Next: It is gone. Choose one:",
    "1. Restore it. skep status shows the command.",
    "2. Start empty. This loses all of x.",
    "skep volume forget x",
  ]);
});

test("a message's title is its most urgent part", () => {
  const warning = problem("disk", { severity: "warning" });
  const payload = render("ntfy", {
    worsened: [],
    started: [web, warning],
    ended: [ended],
    open: 2,
  });
  expect(titleOf(payload)).toBe("[prod] Critical: shop_web keeps crashing (and 2 more)");
  expect(payload.body).toContain(
    "\n\nResolved: db keeps crashing\nIt lasted 3 minutes.\n2 problems are still open.",
  );
});

test("a lost quorum names the manager that says so", () => {
  const lost = problem("quorum-lost-7", { cause: "This manager reaches 1 of 3 managers." });
  expect(render("ntfy", { started: [lost] }).body).toMatch(/^From m1: This manager reaches/);
});

describe("a user's text", () => {
  const text = "@everyone <!channel> <@1> [a](https://b.test) ```\r\n# big\r\nClick: x &amp; *b*";
  const hostile = problem("x", {
    title: text,
    cause: text,
    next: { text, command: text },
    evidence: { logLines: [text], healthOutput: text },
  });
  const given = { cluster: text, started: [hostile] };

  test("becomes no header or link in ntfy", () => {
    const payload = render("ntfy", { ...given, started: [{ ...hostile, next: { text } }] });
    expect(Object.values(payload.headers).join("")).toMatch(/^[ -~]+$/);
    expect(titleOf(payload) + payload.body).not.toMatch(/:\/\/|\r|^#/m);
  });

  test("is only ever plain, escaped text in Slack", () => {
    const { body } = render("slack", given);
    const { text: notice, blocks } = JSON.parse(body);
    expect(body).not.toMatch(/[<>]/);
    expect(body).toContain("&amp;amp;");
    expect(notice).not.toMatch(/@everyone|:\/\//);
    const types = blocks.map((block) => (block.text ?? block.elements[0]).type);
    expect(types).toEqual(["plain_text", "plain_text"]);
  });

  test("becomes no mention, link, heading or end of a code block in Discord", () => {
    const { content, ...rest } = JSON.parse(render("discord", given).body);
    expect(rest).toEqual({ allowed_mentions: { parse: [] }, flags: 4 });
    const parts = content.split("```");
    expect(parts.length).toBe(5);
    const [heading, ...lines] = parts[0].replace(/\\./g, "").split("\n");
    expect([heading.replaceAll("**", ""), ...lines].join("\n")).not.toMatch(/[<[#*`/]|@everyone/);
  });
});

test("every message fits the limits of ntfy, Slack and Discord, and says what it leaves out", async () => {
  const text = fc
    .tuple(fc.constantFrom("a", "&", "_", "😀", "`", "@", "\n"), fc.constantFrom(0, 30, 600))
    .map(([unit, count]) => unit.repeat(count));
  const one = fc.tuple(text, text, text).map(([title, cause, line]) =>
    problem("x", {
      title,
      cause,
      next: { text: line, command: line },
      consequences: Array(20).fill({ text: cause }),
      evidence: { logLines: Array(10).fill(line), healthOutput: line },
    }),
  );
  await fc.assert(
    fc.property(
      fc.array(one, { minLength: 1, maxLength: 50, size: "max" }),
      text,
      (started, cluster) => {
        const ntfy = render("ntfy", { cluster, started });
        const { blocks } = JSON.parse(render("slack", { cluster, started }).body);
        const { content } = JSON.parse(render("discord", { cluster, started }).body);
        const texts = blocks.map((block) => (block.text ?? block.elements[0]).text);
        expect(Buffer.byteLength(ntfy.body)).toBeLessThan(4_096);
        expect(Buffer.byteLength(titleOf(ntfy))).toBeLessThanOrEqual(1_024);
        expect(blocks.length).toBeLessThanOrEqual(50);
        expect(texts.filter(({ length }) => length < 1 || length > 3_000)).toEqual([]);
        expect(content.length).toBeLessThanOrEqual(2_000);
        for (const all of [texts.join("\n"), content]) {
          const leftOut = Number(/… and (\d+) more\. See/.exec(all)?.[1] ?? 0);
          expect(all.split("🔴").length - 1 + leftOut).toBe(started.length);
          expect(all.isWellFormed()).toBe(true);
        }
      },
    ),
  );
});

test("an end says which services are not well yet", () => {
  const unwell = [{ name: "db", state: "starting", reason: "it waits", ready: 0, wanted: 1 }];
  expect(render("ntfy", { started: [], ended: [ended], open: 0, unwell }).body).toContain(
    "It lasted 3 minutes.\ndb is starting (0 of 1 replica): it waits.",
  );
});

test("a message begins with what users notice, and whether the reader must act", () => {
  const impact = { summary: "db serves again", outlook: "Bring the machine back." };
  const lost = problem("b", { title: "The node b is down", severity: "warning", impact });
  const message = { id: "m", createdMs: 0, news: news({ improved: [lost] }) };
  const payload = payloadOf({ format: "ntfy" }, message, 0);
  expect(titleOf(payload)).toBe("[prod] Better (warning): db serves again. The node b is down");
  expect(payload.body.split("\n").slice(0, 2)).toEqual([impact.outlook, lost.cause]);
});
