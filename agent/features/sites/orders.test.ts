import { expect, test } from "vitest";
import { addEntry } from "./haproxy/commands.ts";
import { parseCertificateOrder, parseSitesOrder, rowsParser } from "./orders.ts";

const route = { host: "shop.test", path: "/", port: 80, protocol: "http" };
const site = (more = {}) => ({ kind: "site", id: "shop", name: "shop", routes: [route], ...more });
const pem = (body) => `-----BEGIN CERTIFICATE-----\n${body}\n-----END CERTIFICATE-----\n`;
const certificate = (more = {}) => ({
  kind: "certificate",
  hosts: ["shop.test"],
  chainPem: pem("AAAA"),
  keyPem: pem("BBBB"),
  digest: "a".repeat(64),
  ...more,
});

test.each([
  ["host", { routes: [{ ...route, host: "shop.test;help" }] }],
  ["path", { routes: [{ ...route, path: "/a\nhelp" }] }],
  ["port", { routes: [{ ...route, port: 0 }] }],
  ["protocol", { routes: [{ ...route, protocol: "h2 ssl" }] }],
  ["host", { redirects: [{ host: "www.shop.test", to: "a b.test" }] }],
  ["id", { id: "a:b" }],
])("refuses a site's row with a bad %s", (field, more) => {
  expect(() => parseSitesOrder(site(more), "shop")).toThrow(field);
});

test.each([
  ["chainPem", { chainPem: pem("AAAA\n\nhelp") }],
  ["keyPem", { keyPem: `${pem("BBBB")}\nhelp\n` }],
  ["host", { hosts: ["shop.test [verify none]"] }],
  ["digest", { digest: "../x" }],
  ["thumbprint", { kind: "challenge", thumbprint: "%[src]" }],
])("refuses a certificate's row with a bad %s, and shows no key", (field, more) => {
  expect(() => parseCertificateOrder(certificate(more), "shop")).toThrow(field);
  expect(() => parseCertificateOrder(certificate(more), "shop")).not.toThrow("BBBB");
});

test("takes settings without a word on autolock as locked", () => {
  expect(parseSitesOrder({ kind: "settings" }, "settings").autolock).toBe(true);
});

test("leaves out a bad row, warns of it once, and keeps the values of unchanged rows", () => {
  const skipped = [];
  const parse = rowsParser(parseSitesOrder, (key) => skipped.push(key));
  const rows = new Map([
    ["shop", site()],
    ["bad", site({ id: "" })],
  ]);
  const [first, second] = [parse(rows), parse(new Map(rows))];
  expect([[...second.keys()], skipped]).toEqual([["shop"], ["bad"]]);
  expect(second.get("shop")).toBe(first.get("shop"));
});

test.each(["a;b", "a b", "a\nb", "a\\", "<<", "#1", ""])("builds no command from %j", (word) => {
  expect(() => addEntry("routes", word, "b0")).toThrow("unparsed text");
});
