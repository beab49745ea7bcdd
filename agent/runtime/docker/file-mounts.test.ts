import { expect, test } from "vitest";
import { withFileMounts } from "./file-mounts.ts";

const file = (index: number, target: string): { hostPath: string; target: string } => ({
  hostPath: `/run/skep/files/t1/${index}`,
  target,
});
const mount = (index: number, Target: string): object => ({
  Type: "bind",
  Source: `/run/skep/files/t1/${index}`,
  Target,
  ReadOnly: true,
});
const VOLUME = { Type: "volume", Target: "/data" };

test("without SELinux, files are read-only mounts after the spec's own", () => {
  expect(withFileMounts([VOLUME], [file(0, "/a:b")], false)).toEqual({
    Mounts: [VOLUME, mount(0, "/a:b")],
  });
});

test("with SELinux, each file asks for the container's own label", () => {
  expect(withFileMounts([VOLUME], [file(0, "/run/secrets/a,b"), file(1, "/a:b")], true)).toEqual({
    Mounts: [VOLUME, mount(1, "/a:b")],
    Binds: [
      "/run/skep/files/t1/0:/run/secrets/a,b:ro,Z",
      "/run/skep/files/t1/1:/dev/.skep-files/1:ro,Z",
    ],
  });
});

test("with SELinux, a colon in skepd's folder rejects the task", () => {
  const files = [{ hostPath: "/run/a:b/0", target: "/a" }];
  expect(() => withFileMounts([], files, true)).toThrow("expected an --exec-root without a colon");
});

test("at one path a bind or else the last file is mounted, however the path is written", () => {
  const bind = { Type: "bind", Target: "/etc/a/" };
  const files = [file(0, "/run/secrets/../../etc/a"), file(1, "/etc//a")];
  expect(withFileMounts([], files, false)).toEqual({ Mounts: [mount(1, "/etc//a")] });
  expect(withFileMounts([bind], files, false)).toEqual({ Mounts: [bind] });
});
