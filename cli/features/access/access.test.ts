import { expect, test } from "vitest";
import { hostOf, parseAddress, usualAddress } from "./address.ts";
import { packLogin, unpackLogin } from "./login-file.ts";
import { trustedBy } from "./providers.ts";

test.each([
  ["Cluster.example.com", "tcp://cluster.example.com:2378"],
  ["https://cluster.example.com:443/", "tcp://cluster.example.com:443"],
  ["2001:db8::1", "tcp://[2001:db8::1]:2378"],
  ["[2001:db8::1]:9", "tcp://[2001:db8::1]:9"],
])("the manager %s is at %s", (typed, host) => {
  expect(hostOf(parseAddress(typed, "host"))).toBe(host);
});

test("a login goes to the port's name, else where the admin went, else to a manager", () => {
  const Managers = [{ Address: "10.0.0.1", State: "listening", Names: ["10.0.0.1", "192.0.2.1"] }];
  const hostFor = (Names, used) => usualAddress({ Port: 2378, Names, Managers }, used).host;
  expect(hostFor(["a.example"], "ssh://root@192.0.2.1/run/skep/skep.sock")).toBe("a.example");
  expect(hostFor([], "ssh://root@192.0.2.1/run/skep/skep.sock")).toBe("192.0.2.1");
  expect(hostFor([], "unix:///run/skep/skep.sock")).toBe("10.0.0.1");
});

test("a login's file comes back whole, and another file is refused", async () => {
  const tls = { "ca.pem": "CA", "cert.pem": "CERT", "key.pem": "KEY" };
  const login = { name: "skep-jane", host: "tcp://a.example:2378", tls };
  expect(await unpackLogin(await packLogin(login), "file")).toEqual(login);
  const withOthers = { ...login, managers: ["tcp://192.0.2.2:2378", "tcp://[2001:db8::3]:2378"] };
  expect(await unpackLogin(await packLogin(withOthers), "file")).toEqual(withOthers);
  await expect(unpackLogin(Buffer.from("text"), "file")).rejects.toThrow("file is no login");
});

test("a provider's trust pins the id and the ref", () => {
  expect(trustedBy("gitlab", { projectId: "20", ref: ["main"] })).toEqual({
    Issuer: "https://gitlab.com",
    Claims: ["project_id=20", "ref_path=refs/heads/main", "ref_protected=true"],
    name: "gitlab-20-main",
  });
  const github = (options) => () =>
    trustedBy("github", { repositoryId: "1", ref: ["a"], ...options });
  expect(github({ repositoryId: "acme/shop" })).toThrow("expected a number");
  expect(github({ ref: [] })).toThrow("expected --ref");
  expect(github({ ref: ["refs/pull/*"] })).toThrow("a branch or a tag");
  expect(github({ claim: ["repository_id=2"] })).toThrow("--claim");
  expect(github({ pullRequests: true })).toThrow("no --ref");
  expect(github({ pullRequests: true, ref: [] })()).toMatchObject({
    Claims: ["repository_id=1", "event_name=pull_request"],
    name: "github-1-pull-requests",
  });
});
