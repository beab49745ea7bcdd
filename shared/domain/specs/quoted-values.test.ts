import { expect, test } from "vitest";
import { hideValues } from "./quoted-values.ts";

const share = (o: string) => ({
  Mounts: [
    {
      Target: "/share",
      VolumeOptions: { DriverConfig: { Options: { type: "cifs", device: "//nas/share", o } } },
    },
  ],
});
const hide = (text: string, ContainerSpec: object): string =>
  hideValues(text, { TaskTemplate: { ContainerSpec: { Image: "postgres", ...ContainerSpec } } });

test.each([
  ["a variable", { Env: ["A=long-value"] }, "bad long-value.", "bad [hidden]."],
  ["a short password", { Env: ["DB_PASSWORD=abc"] }, "abc in abcd", "[hidden] in abcd"],
  ["a password in a URL", { Env: ["DB=pg://app:s3c@db"] }, "for app/s3c", "for app/[hidden]"],
  ["a value as Go quotes it", { Env: ['A=long"value'] }, '"long\\"value"', '"[hidden]"'],
  ["one line of a value", { Env: ["PEM=BEGIN\r\n  bXkga2V5\r\nEND"] }, "bXkga2V5", "[hidden]"],
  ["one line of an argument", { Args: ["app", "--key", "A\nbXkga2V5\nZ"] }, "bXkga2V5", "[hidden]"],
  ["an option's value", { Args: ["redis", "--requirepass", "s3c"] }, "got s3c", "got [hidden]"],
  [
    "a whole command in one word",
    { Args: ["redis --auth s3c"] },
    'exec: "redis --auth s3c": not found',
    'exec: "[hidden]": not found',
  ],
  [
    "a hook's argument",
    { FromLabels: { PostStart: [{ Cmd: ["login", "long-value"] }] } },
    "login: no long-value",
    "login: no [hidden]",
  ],
  [
    "a share's password, but not its address",
    share("addr=nas.example.com,username=me,password=s3 c,vers=3.0"),
    "mount //nas/share, data: addr=nas.example.com,username=me,password=s3 c,vers=3.0: refused",
    "mount //nas/share, data: addr=nas.example.com,username=me,password=[hidden],vers=3.0: refused",
  ],
])("hides %s", (_, container, text, expected) => {
  expect(hide(text, container)).toBe(expected);
});

test.each([
  ["the program", { Args: ["/bin/no-such-program"] }, 'exec: "/bin/no-such-program": not found'],
  ["short values", { Env: ["DEBUG=1", "MODE=file"] }, "exit 1: no such file"],
  ["a value that is the image too", { Env: ["PASSWORD=postgres"] }, "No such image: postgres"],
  ["what a script prints", { Args: ["sh", "-c", "echo it has failed"] }, "it has failed"],
])("keeps %s", (_, container, text) => {
  expect(hide(text, container)).toBe(text);
});
