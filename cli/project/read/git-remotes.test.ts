import { expect, test } from "vitest";
import { differByAlias, remotesIn } from "./git-remotes.ts";

const namesOf = (url: string) => remotesIn([`origin\t${url} (fetch)`, `origin\t${url} (push)`]);

test.each([
  "https://github.com/acme/shop",
  "https://GitHub.com/Acme/Shop.git/",
  "git@github.com:acme/shop.git",
  "github.com:/acme/shop",
  "ssh://git@ssh.github.com:443/acme/shop.git",
  "git+ssh://git@github.com/acme/shop",
  "https://x-access-token:SECRET@github.com/acme/shop",
  "https://ada@example.com:SEC/R@ET@github.com/acme/shop",
  "https://github.com/acme/shop.git?token=SECRET#SECRET",
])("%s is github.com/acme/shop", (url) => {
  expect(namesOf(url)).toEqual(["github.com/acme/shop"]);
});

test.each([
  ["git@ssh.dev.azure.com:v3/acme/web/shop", "https://acme@dev.azure.com/acme/web/_git/shop"],
  ["ssh://git@code.example:7999/web/shop.git", "https://code.example/scm/web/shop.git"],
  ["/srv/git/my shop.git", "file:///srv/git/my shop/.git"],
])("%s and %s have one name", (one, other) => {
  expect(namesOf(one)).toHaveLength(1);
  expect(namesOf(one)).toEqual(namesOf(other));
});

test.each([
  "https://ada:SEC?RET@github.com/acme/shop",
  "https://github.com/acme/shop?token=SEC@RET",
  "ext::helper --token SECRET",
  "../shop",
])("leaves out %s", (url) => {
  expect(namesOf(url)).toEqual([]);
});

test("lists origin first, also of a partial clone", () => {
  const lines = ["fork\tgit@a.example:x (fetch)", "origin\tgit@b.example:x (fetch) [blob:none]"];
  expect(remotesIn(lines)).toEqual(["b.example/x", "a.example/x"]);
});

test.each([
  ["work/acme/shop", true],
  ["github.com-ada/acme/shop", true],
  ["ada.github.com/acme/shop", true],
  ["github.work/acme/shop", true],
  ["work/acme/blog", false],
  ["gitlab.com/acme/shop", false],
  ["192.0.2.1/acme/shop", false],
  ["/acme/shop", false],
])("%s may be github.com/acme/shop by an ssh alias: %s", (remote, expected) => {
  expect(differByAlias(remote, "github.com/acme/shop")).toBe(expected);
});
