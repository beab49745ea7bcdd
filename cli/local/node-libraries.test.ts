import { expect, test } from "vitest";
import { libraryFolders } from "./node-libraries.ts";

test.each<[string, string, readonly string[], readonly string[]]>([
  ["the system's", "/home/a/.nvm/bin/node", ["/lib64/ld.so", "/usr/lib/libz.so"], []],
  [
    "conda's",
    "/home/a/conda/bin/node",
    ["/home/a/conda/bin/../lib/libnode.so", "/home/a/conda/bin/../lib/./libz.so", "/lib/libc.so"],
    ["/home/a/conda"],
  ],
  [
    "Nix's",
    "/nix/store/n/bin/node",
    ["/nix/store/n/lib/libnode.so", "/nix/store/c/lib/libc.so"],
    ["/nix/store"],
  ],
  ["a home's", "/home/a/bin/node", ["/home/a/lib/libnode.so"], ["/home/a/lib"]],
  ["distant", "/usr/bin/node", ["/data/lib/libnode.so"], ["/data/lib"]],
])("the mounts for %s libraries", (_name, program, libraries, expected) => {
  expect(libraryFolders(program, libraries)).toEqual(expected);
});
