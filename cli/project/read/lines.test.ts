import { expect, test } from "vitest";
import { placesIn } from "./lines.ts";

const MAIN = `x-base: &base
  pid: service:db
services:
  web:
    <<: *base
    image: web
    labels:
      - a=b
      - skep.cron=never
    ports:
      - 80:80
      - 81:81
  db:
    ports:
      - 1-3:1-3
      - 4:4
    volumes: [/a:/a]
`;
const OVERRIDE = "\uFEFFservices:\r\n  web:\r\n    image: other\r\n";

test.each([
  [["services", "web", "pid"], "compose.yaml:2"],
  [["services", "web", "image"], "override.yaml:3"],
  [["services", "web", "labels", "skep.cron"], "compose.yaml:9"],
  [["services", "web", "ports", 1, "host_ip"], "compose.yaml:12"],
  [["services", "db", "ports", 1], "compose.yaml:14"],
  [["services", "db", "volumes", 0, "bind", "selinux"], "compose.yaml:17"],
  [["services", "db", "inherited"], "compose.yaml:13"],
  [["services", "included"], undefined],
])("%j is at %s", (path, place) => {
  const sources = [
    { name: "compose.yaml", text: MAIN },
    { name: "override.yaml", text: OVERRIDE },
  ];
  expect(placesIn(sources)(path)).toBe(place);
});
