import { expect, test } from "vitest";
import { portOf } from "../specs/published-ports.ts";
import { BIND_LABEL, servicePortTexts } from "./port-bindings.ts";

test.each<[string, object]>([
  ["127.0.0.1:8081:8080/tcp", { "8081:8080/tcp": ["127.0.0.1"] }],
  ["127.0.0.1:8081:8080", { "8081:8080/tcp": ["127.0.0.1"] }],
  ["[0:0::1]::53/UDP", { "53/udp": ["::1"] }],
  [" [::1]:80:80 ,\r\n127.0.0.1:80:80,", { "80:80/tcp": ["127.0.0.1", "::1"] }],
  ["127.0.0.1:80:80,0.0.0.0:80:80,[::1]:80:80", { "80:80/tcp": ["0.0.0.0", "::1"] }],
  ["192.0.2.1:10-11:20-21/udp", { "10:20/udp": ["192.0.2.1"], "11:21/udp": ["192.0.2.1"] }],
])("reads %j", (text, expected) => {
  expect(Object.fromEntries(BIND_LABEL.parse(text) ?? [])).toEqual(expected);
});

test.each([
  "",
  "127.0.0.1",
  "127.0.0.1:80",
  "8081:8080",
  "localhost:80:80",
  "::1:80:80",
  "224.0.0.1:80:80",
  "127.0.0.1:80:0",
  "127.0.0.1:65536:80",
  "127.0.0.1:80:80/icmp",
  "127.0.0.1:80-82:80-81",
  "127.0.0.1:81-80:81-80",
  "127.0.0.1:80:80,nonsense",
  "127.0.0.1::1-65535,127.0.0.2::1-65535,127.0.0.3::1-65535",
])("refuses %j", (text) => {
  expect(BIND_LABEL.parse(text)).toBeUndefined();
});

test("shows a bound port with each of its addresses", () => {
  const Ports = [80, 81].map((port) => ({ PublishedPort: port, TargetPort: port }));
  const Labels = { [BIND_LABEL.name]: "127.0.0.1:81:81,[::1]:81:81" };
  expect(servicePortTexts({ Labels, EndpointSpec: { Ports } }, Ports.map(portOf))).toEqual([
    "*:80->80/tcp",
    "127.0.0.1:81->81/tcp",
    "[::1]:81->81/tcp",
  ]);
});
