/** Switches all of a site's rules on, at Skep's edge and in an HAProxy that is configured by hand. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "../../lib/hosts.ts";
import { levelOfRelease, type Release } from "../../lib/release.ts";
import type { Visitor } from "../../lib/site/visitor.ts";
import { eventually } from "../../lib/wait.ts";
import { type Proxy as Peer, type Site, SKEP } from "./proxies.ts";

const PORT = 8444;
const PATH = "/app";
const [ALLOWED, VISITOR, STRANGER] = ["192.0.2.0/24", "192.0.2.7", "198.51.100.7"];
/** Every request is counted, and none is refused. */
const RATE = 1_000_000;

const LABELS = {
  "skep.http.allow": ALLOWED,
  "skep.http.auth": "secret:users",
  "skep.http.rate": `${RATE}/1s`,
  "skep.http.strip": "on",
  "skep.lb.sticky": "on",
};

function update(host: Host, routes: string, flags: readonly string[]): Promise<string> {
  const command = ["service", "update", "--detach", "--no-resolve-image"];
  return host.dockerOk(...command, `--label-add=skep.http=${routes}`, ...flags, "bench");
}

/** From 0.7.0 on, only the value `off` ends a rule. Earlier releases lack that value. */
export async function removeRules(host: Host, name: string, release?: Release): Promise<void> {
  const lacksOff = release !== undefined && levelOfRelease(release) < levelOfRelease("0.7.0");
  const ending = (label: string) => (lacksOff ? `--label-rm=${label}` : `--label-add=${label}=off`);
  await update(host, `${name}:8080`, Object.keys(LABELS).map(ending));
  await host.skepOk("http", "trust", "--none");
}

/** Returns both proxies, with what a request needs to pass them. The host plays the trusted proxy. */
export async function withAllRules(
  host: Host,
  visitor: Visitor,
  { host: name, server }: Site,
  certificate: string,
): Promise<readonly Peer[]> {
  const trusted = "203.0.113.0/24";
  const { stdout: users, stderr } = await host.skep("http", "password", "bench");
  const [password = ""] = /\w+$/m.exec(stderr) ?? [];
  writeFileSync(join(host.folder, "users"), users);
  await host.skepOk("secret", "set", "users", join(host.folder, "users"));
  await host.skepOk("http", "trust", trusted);
  const flags = Object.entries(LABELS).map((label) => `--label-add=${label.join("=")}`);
  await update(host, `${name}:8080${PATH}`, flags);

  const lines = [
    ...["global", "maxconn 4000", "userlist users", `user bench insecure-password ${password}`],
    ...["defaults", "mode http", "option forwardfor"],
    ...["timeout connect 5s", "timeout client 1m", "timeout server 1m"],
    ...["frontend https", `bind :${PORT} ssl crt ${certificate} alpn h2,http/1.1`],
    `http-request set-src req.hdr_ip(x-forwarded-for,-1) if { src ${trusted} }`,
    "http-request del-header x-forwarded-for",
    "http-request set-header x-forwarded-proto https",
    `use_backend site if { req.hdr(host),field(1,:),lower ${name} } { path_beg ${PATH}/ }`,
    ...["backend site", "stick-table type ipv6 size 200k expire 1m store http_req_rate(1s)"],
    `http-request deny unless { src ${ALLOWED} }`,
    "http-request track-sc0 src",
    `http-request deny status 429 if { sc0_http_req_rate gt ${RATE} }`,
    "http-request auth unless { http_auth(users) }",
    "http-request del-header authorization",
    `http-request replace-path ^${PATH}/?(.*) /\\1`,
    `http-request set-header x-forwarded-prefix ${PATH}`,
    ...["cookie task insert nocache indirect", `server task ${server} cookie one`],
  ];
  const config = join(host.folder, "rules.cfg");
  writeFileSync(config, `${lines.join("\n")}\n`);
  await host.runOk("haproxy", "-D", "-f", config);

  const authorization = `Basic ${btoa(`bench:${password}`)}`;
  const pass = { authorization, "x-forwarded-for": VISITOR };
  const check = async (proxy: Peer): Promise<Peer> => {
    const visit = { url: `https://${name}:${proxy.port}${PATH}/`, via: host.address };
    const tries = [{ ...pass, "x-forwarded-for": STRANGER }, { ...pass, authorization: "" }, pass];
    const cookie = await eventually(`${proxy.name} has the rules in force`, 60_000, async () => {
      const answers = await Promise.all(
        tries.map((headers) => visitor.request({ ...visit, headers })),
      );
      const statuses = String(answers.map(({ status }) => status));
      if (statuses !== "403,401,200") throw new Error(`it answers ${statuses}`);
      return answers[2]?.headers["set-cookie"]?.[0]?.split(";")[0];
    });
    return { ...proxy, path: `${PATH}/`, headers: { ...pass, cookie } };
  };
  return Promise.all([SKEP, { name: "HAProxy", port: PORT }].map(check));
}
