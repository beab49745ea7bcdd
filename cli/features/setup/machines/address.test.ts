import { expect, test } from "vitest";
import { targetFrom } from "../../../connection/api-client.ts";
import { contextHostOf } from "../plan/context-name.ts";
import { parseMachineAddress } from "./address.ts";

test.each([
  ["box", "box", "box", undefined],
  ["ssh://root@box.example.com:2222/", "root@box.example.com:2222", "root@box.example.com", "2222"],
  ["jane@corp@10.0.0.1", "jane@corp@10.0.0.1", "jane@corp@10.0.0.1", undefined],
  ["root@2001:db8::1", "root@[2001:db8::1]", "root@2001:db8::1", undefined],
  ["[2001:db8::1]:22", "[2001:db8::1]:22", "2001:db8::1", "22"],
])("reads %s, and makes a context of it", (given, text, destination, port) => {
  expect(parseMachineAddress(given)).toMatchObject({ text, destination, port });
  expect(targetFrom(contextHostOf(text)).tunnel).toBeDefined();
});

test.each(["", "root@", "-oProxyCommand=x", "a@-b", "a b", "a:0", "a:70000", "a;b", "tcp://a"])(
  "refuses %j",
  (given) => expect(() => parseMachineAddress(given)).toThrow("expected [USER@]HOST[:PORT]"),
);
