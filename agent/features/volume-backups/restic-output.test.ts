import { expect, test } from "vitest";
import { repositoryName } from "../../../shared/features/volume-backups/repository.ts";
import { explainKill } from "../../programs/killed.ts";
import {
  complaintIn,
  explain,
  finishedTags,
  isVanishedFile,
  listingOf,
  troubleIn,
  UNFINISHED_TAG,
} from "./restic-output.ts";

test("a listing has only Skep's finished snapshots, oldest first", () => {
  const snapshot = (digit: string, hour: number, tags: string | undefined) => ({
    id: digit.repeat(64),
    time: `2026-01-01T0${hour}:00:00.123456789+01:00`,
    tags: tags?.split(",") ?? null,
  });
  const measures = { files: 2, dumps: { "a:b/dump-*": 7 }, isSound: true };
  const { finished, unfinished } = listingOf([
    snapshot("a", 5, finishedTags({ series: "one", bytes: 10, ...measures })),
    snapshot("b", 2, finishedTags({ series: "two", bytes: 0 })),
    snapshot("c", 6, UNFINISHED_TAG),
    snapshot("d", 7, undefined),
  ]);
  expect(finished.map(({ id, series, bytes }) => [id[0], series, bytes])).toEqual([
    ["b", "two", 0],
    ["a", "one", 10],
  ]);
  expect(finished).toMatchObject([{ isSound: false }, measures]);
  expect(unfinished).toEqual(["c".repeat(64)]);
});

test.each([
  ["Fatal: unable to open config file: stat /r/config: no such file or directory", "no repository"],
  ["Fatal: unable to open config file: Stat: The specified key does not exist.", "no repository"],
  [
    '{"message_type":"exit_error","code":10,"message":"Fatal: repository does not exist: x"}',
    "no repository",
  ],
  [
    '{"message_type":"exit_error","code":12,"message":"Fatal: wrong password or no key found"}',
    "wrong password",
  ],
  ["unable to create lock in backend: repository is already locked exclusively by PID 7", "locked"],
  [
    "Fatal: unable to open config file: service.Objects.Get: storage: object doesn't exist",
    "no repository",
  ],
  [
    "Fatal: unable to open config file: blob.GetProperties: HEAD https://a/c/config\n---\nRESPONSE 404: 404",
    "no repository",
  ],
  [
    "Fatal: unable to open config file: blob.GetProperties: HEAD https://a/c/config\n---\nRESPONSE 403: 403",
    "other",
  ],
  ["Fatal: unable to open config file: Stat: Access Denied.", "other"],
  ["Fatal: unable to open config file: Stat: dial tcp 10.0.0.1:40400: connection refused", "other"],
  [
    "Fatal: unable to open config file: Stat: The AWS Access Key Id you provided does not exist in our records.",
    "other",
  ],
])("recognizes %s", (line, trouble) => {
  expect(troubleIn([complaintIn(line)])).toBe(trouble);
});

test("tells a vanished file from an unreadable one in the errors of old and new versions", () => {
  const vanished = (error: object) =>
    isVanishedFile(complaintIn(JSON.stringify({ message_type: "error", error, item: "/f" })));
  expect(vanished({ Op: "lstat", Err: 2 })).toBe(true);
  expect(vanished({ message: "lstat f: no such file or directory" })).toBe(true);
  expect(vanished({ Op: "read", Err: 5 })).toBe(false);
  expect(vanished({ message: "read f: input/output error" })).toBe(false);
});

test("explains an error once, without restic's retries", () => {
  const retry = (after: string) =>
    `Stat(<config>) returned error, retrying after ${after}: refused`;
  expect(explain([retry("1.2s"), retry("2s")])).toBe(
    "restic: Stat(<config>) returned error: refused",
  );
});

test("an error is explained without Go's stack, whether that comes in lines or in one message", () => {
  const frames = ["main.init.func1", "\tgithub.com/restic/cmd/main.go:75", "runtime.goexit"];
  const lines = ["server response: 403", ...frames, "\truntime/asm_amd64.s:1594"];
  for (const complaints of [lines.map((line) => line.trim()), [lines.join("\n")]]) {
    expect(explain(complaints)).toBe("restic: server response: 403");
  }
});

test("a killed restic has a likely cause and a next step", () => {
  expect(explainKill("restic", "SIGKILL")).toMatch(
    /killed with SIGKILL.*memory.*journalctl -k.*try again/,
  );
  expect(explainKill("restic", "SIGSEGV")).not.toContain("memory");
});

test("a wrong password names its label, unless the repository is a team's in the cluster's place", () => {
  const said = (...names) =>
    explain(["wrong password or no key found"], `/_a.b/${repositoryName(...names)}`);
  expect(said("shop_data", "shop")).toMatch(/^wrong password: .*skep backup schedule --password/);
  for (const name of ["shop_data.1", "_cluster"])
    expect(said(name)).toContain("skep.backup.password");
});

test("a restic without Azure's back end is told what to install", () => {
  const complaint = "Fatal: parsing repository location failed: invalid backend";
  expect(explain([complaint], "azure:shop:/data")).toContain("install restic's own release");
});
