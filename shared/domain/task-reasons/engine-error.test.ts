import { expect, test } from "vitest";
import { readEngineError } from "./engine-error.ts";

test.each([
  "endpoint web.1.ry77 (d14f9774): Bind for 0.0.0.0:7003 failed: port is already allocated",
  "endpoint web.1.ry77 (d14f9774): Bind for :::7003 failed: port is already allocated",
  "endpoint web.1.ry77 (d14f9774): Bind for [::]:7003 failed: port is already allocated",
  "failed to bind host port for 0.0.0.0:7003:172.17.0.2:80/tcp: address already in use",
  "cannot listen on the TCP port: listen tcp4 :7003: bind: address already in use",
  "Bind for ::1:7003 failed: port is already allocated",
  "listen tcp6 [fd00:1:2::5]:7003: bind: address already in use",
  "failed to bind host port 0.0.0.0:7003/tcp: address already in use",
  "host port 7003/udp is not free on this node (address already in use)",
  "listen EADDRINUSE: address already in use :::7003",
])("finds the taken port in %s", (text) => {
  expect(readEngineError(text)).toEqual({ kind: "port-taken", port: 7003 });
});
