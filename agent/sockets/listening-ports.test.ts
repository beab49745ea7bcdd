import { expect, test } from "vitest";
import { notListening } from "../../shared/domain/task-reasons/listening.ts";
import { wordsOf } from "../../shared/domain/task-reasons/words.ts";
import { elsewhereThan, isListening, listeningPorts } from "./listening-ports.ts";

const HEAD = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid\n";
const row = (local: string, remote: string, state: string): string =>
  `${HEAD}   0: ${local} ${remote} ${state} 00000000:00000000 00:00000000 00000000     0        0 1`;
/** Like grep's output for several files. */
const of = (file: string, text: string): string =>
  text.replaceAll(/^(?=.)/gm, `/proc/net/${file}:`);

test.each<[string, string, string, readonly string[]]>([
  ["a listener", "tcp", row("00000000:1F90", "00000000:0000", "0A"), ["8080/tcp"]],
  ["on IPv6", "tcp6", row(`${"0".repeat(32)}:0050`, `${"0".repeat(32)}:0000`, "0A"), ["80/tcp"]],
  ["no connection", "tcp", row("0100007F:1F90", "0100007F:C350", "01"), []],
  [
    "an unconnected datagram socket",
    "udp",
    row("00000000:0035", "00000000:0000", "07"),
    ["53/udp"],
  ],
  ["not a client's", "udp", row("0100007F:C350", "0100007F:0035", "01"), []],
  ["nothing", "tcp", HEAD, []],
])("%s", (_, file, table, expected) => {
  expect([...listeningPorts(of(file, table)).keys()]).toEqual(expected);
});

test.each([
  ["127.0.0.53", "3500007F", "127.0.0.53", true],
  ["127.0.0.53", "3500007F", "127.0.0.1", false],
  ["127.0.0.53", "3500007F", "0.0.0.0", true],
  ["127.0.0.53", "3500007F", undefined, true],
  ["0.0.0.0", "00000000", "192.0.2.1", true],
  ["0.0.0.0", "00000000", "::1", false],
  ["::1", `${"0".repeat(24)}01000000`, "::1", true],
  ["::1", `${"0".repeat(24)}01000000`, "127.0.0.1", false],
  ["::", "0".repeat(32), "127.0.0.1", true],
  ["::ffff:127.0.0.1", `${"0".repeat(16)}FFFF00000100007F`, "127.0.0.1", true],
])("a socket at %s (%s) has the port at %s: %s", (_, hex, address, expected) => {
  const listening = listeningPorts(of("udp", row(`${hex}:0035`, "00000000:0000", "07")));
  expect(isListening(listening, { protocol: "udp", publishedPort: 53, address })).toBe(expected);
});

test.each([
  ["", { "41234/tcp": ["127.0.0.11"], "53/udp": ["0.0.0.0"] }],
  ["", { "80/tcp": ["0.0.0.0"], "81/tcp": ["0.0.0.0"] }],
  [", except at ::1; make it listen on 0.0.0.0", { "80/tcp": ["::1"] }],
  [", only on 3000; check the label skep.http", { "3000/tcp": ["0.0.0.0"] }],
])("a task that does not answer on port 80 gets the advice %j", (advice, sockets) => {
  const elsewhere = elsewhereThan(new Map(Object.entries(sockets)), 80);
  expect(wordsOf(notListening(80, elsewhere))).toBe(`does not listen on port 80 yet${advice}`);
});
