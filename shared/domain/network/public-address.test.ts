import { expect, test } from "vitest";
import { isPublicAddress } from "./public-address.ts";

test.for([
  "8.8.8.8",
  "203.0.113.1",
  "172.32.0.1",
  "100.128.0.1",
  "2001:db8::1",
  "2a01:4f8::1",
  "::ffff:203.0.113.1",
])("%s is public", (address) => {
  expect(isPublicAddress(address)).toBe(true);
});

test.for([
  "10.0.9.1",
  "172.31.0.1",
  "192.168.1.1",
  "100.100.1.1",
  "169.254.1.1",
  "127.0.0.1",
  "0.0.0.0",
  "::",
  "::1",
  "fd7a:115c:a1e0::1",
  "fe80::1",
  "::ffff:10.0.0.1",
  "",
  "eth0",
])("%j is not public", (address) => {
  expect(isPublicAddress(address)).toBe(false);
});
