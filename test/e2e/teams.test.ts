/** Two teams and an admin on three managers, with the stock docker CLI, `skep` and an OIDC issuer. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { GITHUB_CLAIMS } from "../features/access/oidc-server.ts";
import { Person } from "../features/access/person.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { ROUTER_ADDRESS } from "../lib/hosts/lan.ts";
import { HOSTS_NEED, type Hosts, startHosts } from "../lib/hosts.ts";
import { IS_LONG, LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 30_000;
const ISSUER = fileURLToPath(new URL("../features/access/oidc-main.ts", import.meta.url));
/** Both teams upload an image of this name. */
const IMAGE = "postgres:16";
const DEPLOYS = {
  "docker stack deploy": (stack) => `docker stack deploy -d -c compose.yaml ${stack}`,
  "skep up": (stack) => `skep up --detach -p ${stack}`,
};

/** A service that prints its word, and which image it has. */
const service = (word, more = {}) => ({
  image: IMAGE,
  command: ["sh", "-c", `httpd -p 80 -h /www; while echo ${word} $$BUILT_BY; do sleep 1; done`],
  environment: { PASSWORD: `${word}-password` },
  stop_signal: "SIGKILL",
  ...more,
  deploy: { update_config: { monitor: "100ms" }, ...more.deploy },
});

const project = (word, web = {}, rest = {}) => ({
  services: { web: service(word, { volumes: ["data:/data"], secrets: ["key"], ...web }) },
  ...rest,
  volumes: { data: {}, ...rest.volumes },
  secrets: { key: { file: "./key" }, ...rest.secrets },
});

vi.setConfig({ testTimeout: 480_000 });

describe.skipIf(unavailable(...HOSTS_NEED))("teams:", () => {
  let hosts: Hosts;
  let root: Person;
  let jane: Person;
  let max: Person;

  const far = () => hosts.nodes.at(-1);
  const audit = async (query) =>
    (await hosts.first.api(`/skep/v1/audit?limit=1000&${query}`)).Records;
  const versionOf = async (name) =>
    JSON.stringify((await hosts.first.api(`/services/${name}`)).Spec);
  const says = (person, name, line) =>
    eventually(`${name} prints ${line}`, WAIT_MS, async () =>
      (await person.ok(`docker service logs --raw --tail 1 ${name}`)).includes(line),
    );
  const settles = (name) =>
    eventually(`${name} runs`, WAIT_MS, async () => {
      const { UpdateStatus } = await hosts.first.api(`/services/${name}`);
      const tasks = await hosts.first.api(`/tasks?filters={"service":["${name}"]}`);
      const wanted = tasks.filter(({ DesiredState }) => DesiredState !== "shutdown");
      const isDone = /completed/.test(UpdateStatus?.State ?? "completed");
      return (
        isDone && wanted.length > 0 && wanted.every(({ Status }) => Status.State === "running")
      );
    });

  async function refuses(person, script, ...patterns) {
    const { code, output } = await person.sh(script);
    expect.soft(code, `${script}\n${output}`).not.toBe(0);
    for (const pattern of patterns) expect.soft(output, script).toMatch(pattern);
  }

  async function upload(person, stack) {
    const { first } = hosts;
    const id = await first.engine("create", BUSYBOX_IMAGE);
    await first.engine("commit", `--change=ENV BUILT_BY=${person.name}`, id, IMAGE);
    await first.engine("rm", id);
    await person.ok(`docker context create own --docker host=${first.engineAddress}`);
    await person.ok(`SKEP_BUILD_CONTEXT=own skep image push ${IMAGE} --stack ${stack}`);
    await first.engine("rmi", IMAGE);
  }

  beforeAll(async () => {
    hosts = await startHosts(IS_LONG ? { count: 3, managers: 3 } : { count: 1 });
    hosts.image();
    await hosts.init();
    root = new Person(hosts, "root").write("key", "bank-key");
    await root.ok("skep access listen");
    const rights = ["--role", "deploy", "--stack", "shop", "--host", "*.shop.localhost"];
    jane = await new Person(hosts, "jane").write("key", "shop-key").logIn(far(), rights);
    await upload(jane, "shop");
  }, 600_000);
  afterAll(() => hosts?.stop());

  test("a login deploys its stack, is refused the host, and the audit has both", async () => {
    await jane.write("compose.yaml", project("apples")).ok(DEPLOYS["docker stack deploy"]("shop"));
    await settles("shop_web");
    expect(await jane.ok("docker exec shop_web.1 cat /run/secrets/key")).toBe("shop-key");
    const bind = "docker service update -d --mount-add type=bind,src=/etc,dst=/host shop_web";
    await refuses(jane, bind, /Mounts/, "skep access update jane --path /etc");
    const text = await eventually("the refusal is recorded", WAIT_MS, async () => {
      const listed = await jane.ok("skep audit --stack shop");
      return listed.includes("refused: ") && listed;
    });
    expect(text).toMatch(/jane +[\d.]+ +create service shop_web[\s\S]*exec shop_web\.1\.\w+ cat/);
    expect(text).not.toMatch(/apples|shop-key/);
  });

  test(
    "an admin's stack and another team's run beside it, each with its own image",
    LONG,
    async () => {
      const site = { deploy: { labels: { "skep.http": "bank.localhost:80" } } };
      root.write("compose.yaml", project("coins", { image: BUSYBOX_IMAGE, ...site }));
      await root.ok(DEPLOYS["docker stack deploy"]("bank"));
      max = new Person(hosts, "max").write("key", "other-key");
      await max.logIn(hosts.node(1), ["--role", "deploy", "--stack", "shop_x"]);
      await upload(max, "shop_x");
      await max.write("compose.yaml", project("pears")).ok("skep up -p shop_x");
      await jane.ok("skep up -p shop");
      await says(max, "shop_x_web", "pears max");
      await says(jane, "shop_web", "apples jane");
      await root.ok(`docker service create -d --name plain --replicas 0 ${IMAGE}`);
      expect(await versionOf("plain")).toContain(`"Image":"${IMAGE}"`);
      await root.ok("docker service rm plain");
    },
  );

  const label = (labels) => ({ deploy: { labels } });
  const bound = { type: "none", o: "bind", device: "/" };
  const backup = {
    "skep.backup": "@daily",
    "skep.backup.repository": "shop_key",
    "skep.backup.password": "shop_key",
  };
  const signal = {
    "skep.scale": "1..2",
    "skep.scale.promql": "up",
    "skep.scale.promql.target": "1",
  };
  const foreign = (name) => ({ theirs: { external: true, name } });
  /** The service's fields, the file's other parts, and what the refusal says. */
  const WAYS_OUT = [
    [{ volumes: ["/etc:/host"] }, {}, "--path /etc"],
    [{ volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"] }, {}, "--socket full"],
    [
      { volumes: ["root:/host"] },
      { volumes: { root: { driver_opts: bound } } },
      "--allow volume-options",
    ],
    [{ cap_add: ["SYS_ADMIN"] }, {}, "--capability SYS_ADMIN"],
    [label({ "skep.device": "/dev/null" }), {}, "--device /dev/null"],
    [label({ "skep.privileged": "on" }), {}, "--allow privileged"],
    [{ ports: ["2222:22"] }, {}, "--port 2222"],
    [label(backup), {}, "--backup "],
    [
      label({ ...signal, "skep.scale.promql.url": "http://127.0.0.1:9090" }),
      {},
      "--signal 127.0.0.1",
    ],
    [label({ "skep.http": "bank.localhost:80/admin" }), {}, "--host bank.localhost"],
    [{ volumes: ["theirs:/data"] }, { volumes: foreign("bank_data") }, /bank_data/],
    [{ volumes: ["x_data:/data"] }, { volumes: { x_data: {} } }, /shop_x_data/],
    [{ secrets: ["theirs"] }, { secrets: foreign("shop_x_key") }, /shop_x_key/],
    [{ networks: ["theirs"] }, { networks: foreign("bank_default") }, /bank_default/],
    [{ image: BUSYBOX_IMAGE }, {}, /busybox/],
  ];

  test.for(Object.keys(DEPLOYS))(
    "%s reaches neither the host nor another stack",
    LONG,
    async (how) => {
      const before = await versionOf("shop_web");
      for (const [web, rest, refusal] of WAYS_OUT) {
        jane.write("compose.yaml", project("apples", web, rest));
        await refuses(jane, DEPLOYS[how]("shop"), refusal);
      }
      jane.write("compose.yaml", project("apples"));
      for (const stack of ["bank", "shop_x", "new"]) await refuses(jane, DEPLOYS[how](stack));
      expect(await versionOf("shop_web")).toBe(before);
      expect(await root.ok("docker stack ls --format '{{.Name}} {{.Services}}'")).toBe(
        "bank 1\nshop 1\nshop_x 1",
      );
    },
  );

  test("nor do ids, a create, a plan or a run", LONG, async () => {
    const { first } = hosts;
    const [network, secret] = await Promise.all(
      ["/networks/bank_default", "/secrets/bank_key"].map((path) => first.api(path)),
    );
    const { ID, Spec } = await first.api("/services/shop_x_web");
    const update = "docker service update -d";
    await refuses(jane, `${update} --network-add ${network.Id} shop_web`);
    await refuses(jane, `${update} --secret-add ${secret.ID} shop_web`);
    await refuses(
      jane,
      `${update} --image ${Spec.TaskTemplate.ContainerSpec.Image} shop_web`,
      /Image/,
    );
    await refuses(jane, `docker service rm ${ID}`, /not found/);
    await refuses(jane, "docker exec shop_x_web.1 true", /No such container/);
    await refuses(jane, "cd /; skep run shop_x_web true", /shop_x_web/);
    await refuses(jane, "docker service create -d --name shop_ps host id", "--allow process");
    await refuses(jane, `docker run --rm -v /:/host ${BUSYBOX_IMAGE} true`, /expected admin/);
    await refuses(
      jane,
      `skep plan -- ${update} --cap-add SYS_ADMIN shop_web`,
      "--capability SYS_ADMIN",
    );
    await refuses(jane, "cd /; skep run -v /etc:/host shop_web true", "--path /etc");
    expect(await jane.ok("cd /; skep run shop_web sh -c 'echo $BUILT_BY'")).toBe("jane");
    expect(await jane.ok("skep plan -- docker service scale -d shop_web=0")).toContain("shop_web");
  });

  test(
    "an admin's bind mount closes the service, and a rollback needs the grant",
    LONG,
    async () => {
      await root.ok("docker service update -d --mount-add type=bind,src=/etc,dst=/host shop_web");
      await settles("shop_web");
      for (const script of [
        "docker exec shop_web.1 true",
        "docker cp shop_web.1:/host/passwd .",
        "docker service update -d --args id shop_web",
        "cd /; skep run shop_web true",
      ]) {
        await refuses(jane, script, "--path /etc");
      }
      await jane.ok("skep up --detach -p shop");
      await settles("shop_web");
      await refuses(jane, "docker service rollback -d shop_web", "--path /etc");
      await refuses(jane, "skep stack rollback shop", "--path /etc");
      await root.ok("skep access update jane --path /etc");
      await jane.ok("docker service rollback -d shop_web");
      await settles("shop_web");
      expect(await jane.ok("docker exec shop_web.1 head -c 4 /host/passwd")).toBe("root");
      await jane.ok("skep up -p shop");
    },
  );

  test(
    "lists, events, logs, problems and the past have only its stack, and a prune spares the others",
    LONG,
    async () => {
      await root.ok(
        `docker service create -d --name bank_broken --restart-delay 1s ${BUSYBOX_IMAGE} false`,
      );
      await eventually(
        "root has a problem",
        WAIT_MS,
        async () => (await root.sh("skep status")).code === 5,
      );
      const site = label({ "skep.http": "www.shop.localhost:80" });
      jane.write("compose.yaml", {
        services: { ...project("apples").services, extra: service("plums", site) },
        volumes: { data: {} },
        secrets: { key: { file: "./key" } },
      });
      await jane.ok(DEPLOYS["docker stack deploy"]("shop"));
      await says(jane, "shop_extra", "plums");
      await eventually("a node has sampled the new task", WAIT_MS, async () =>
        (await root.ok("skep top")).includes("shop_extra"),
      );
      const tls = "D=$(docker context inspect -f '{{.Storage.TLSPath}}')/docker";
      const get = (path) =>
        `${tls}; curl -sSf --cacert $D/ca.pem --cert $D/cert.pem --key $D/key.pem "https://${far().address}:2378/skep/v1/${path}"`;
      const commands = [
        ...["stack", "service", "secret", "network"].map((kind) => `docker ${kind} ls`),
        `docker node ps ${hosts.nodes.map(({ name }) => name).join(" ")}`,
        `docker events --since 1h --until ${Math.ceil(Date.now() / 1_000)}`,
        ...[
          "status --json || true",
          "top",
          "volume ls",
          "http ls",
          "audit --who 'the unix socket'",
          "logs shop --since 1h",
        ].map((one) => `skep ${one}`),
        get(`live/at?time=${Date.now()}`),
        get(`live/timeline?from=${Date.now() - 3_600_000}&to=${Date.now()}&buckets=4`),
      ];
      for (const command of commands) {
        const { code, output } = await jane.sh(`(${command})`);
        expect.soft(code, `${command}\n${output}`).toBe(0);
        expect.soft(output, command).toContain("shop");
        expect.soft(output, command).not.toMatch(/bank|coins|shop_x|pears|\bmax\b/);
      }
      await jane
        .write("compose.yaml", project("apples"))
        .ok("docker stack deploy -d --prune -c compose.yaml shop");
      await root.ok("docker service rm bank_broken");
      expect(await root.ok("docker service ls --format '{{.Name}}'")).toBe(
        "bank_web\nshop_web\nshop_x_web",
      );
      await eventually("the kept log", WAIT_MS, async () =>
        (await jane.ok("skep logs shop_extra")).includes("plums"),
      );
    },
  );

  test("a team gets an existing stack by a hand-over, with its data", LONG, async () => {
    await root.ok("docker exec bank_web.1 sh -c 'echo saved > /data/file'");
    const ann = new Person(hosts, "ann");
    await ann.logIn(far(), ["--role", "deploy", "--stack", "bank", "--host", "bank.localhost"]);
    expect(await ann.ok("docker service ls -q")).toBe("");
    await root.ok("skep access hand-over bank");
    await ann.ok("docker service update -d --env-add A=1 bank_web");
    await settles("bank_web");
    expect(await ann.ok("docker exec bank_web.1 cat /data/file")).toBe("saved");
  });

  test(
    "a later stack of the same name gets neither the old logs nor the old volume",
    LONG,
    async () => {
      await max.ok("docker stack rm shop_x");
      await eventually("its logs are kept", WAIT_MS, async () =>
        (await max.ok("skep logs shop_x")).includes("pears"),
      );
      await eventually(
        "its network is gone",
        WAIT_MS,
        async () => (await root.ok("docker network ls -q -f name=shop_x")) === "",
      );
      await root.ok("skep access rm max");
      const eve = new Person(hosts, "eve").write("key", "k").write("compose.yaml", project("figs"));
      await eve.logIn(far(), ["--role", "deploy", "--stack", "shop_x"]);
      await upload(eve, "shop_x");
      await refuses(eve, DEPLOYS["skep up"]("shop_x"), /shop_x_data/);
      await eve
        .write("compose.yaml", { services: { web: service("figs") } })
        .ok(DEPLOYS["skep up"]("shop_x"));
      await says(eve, "shop_x_web", "figs eve");
      expect(await eve.ok("skep logs shop_x --since 1h; skep audit")).not.toMatch(/pears|max/);
      expect(await root.ok("skep logs shop_x --since 1h")).toContain("pears");
    },
  );

  test("a CI job deploys with its token, and no other job does", LONG, async () => {
    const [enter, ...words] = [...hosts.enterRouter, process.execPath, ISSUER];
    const child = spawn(enter, [...words, ROUTER_ADDRESS], { stdio: ["ignore", 1, 2, "ipc"] });
    onTestFinished(() => void child.kill());
    const [issuer] = await once(child, "message");
    const ask = async (call, argument?) => {
      child.send({ call, argument });
      return (await once(child, "message"))[0].value;
    };
    const trust =
      "skep access trust github --repository-id 1234 --ref refs/heads/main --role deploy --stack shop";
    await root.write("ca.pem", issuer.caPem).ok(`${trust} --issuer ${issuer.url} --ca ca.pem`);
    const aud = JSON.parse(await root.ok("skep access listen --show --json")).Fingerprint;
    const job = new Person(hosts, "job").write("ca.pem", issuer.caPem).write("key", "shop-key");
    const login = `skep login ${far().address} --fingerprint ${aud}`;
    for (const [claim, value] of [
      ["aud", "https://other.example"],
      ["ref", "refs/heads/feature"],
      ["event_name", "pull_request_target"],
      ["repository_id", "5678"],
    ]) {
      const token = await ask("sign", { ...GITHUB_CLAIMS, aud, [claim]: value });
      await refuses(job, `SKEP_ID_TOKEN=${token} ${login}`, claim);
    }
    const variables = Object.entries(issuer.githubEnvironment).map(
      ([name, value]) => `${name}="${value}"`,
    );
    const asJob = `${variables.join(" ")} NODE_EXTRA_CA_CERTS=ca.pem ${login}`;
    await job.ok(asJob);
    await ask("rotate");
    await eventually("the new key counts", WAIT_MS, () => job.ok(asJob));
    await job.use("skep").write("compose.yaml", project("quinces")).ok("skep up -p shop");
    await says(jane, "shop_web", "quinces jane");
    const records = await audit("stack=shop");
    const { Who } = records.findLast(({ Action }) => Action === "deploy-stack");
    expect(await audit(`who=${Who}`)).toContainEqual(
      expect.objectContaining({ Action: "login", Subject: GITHUB_CLAIMS.sub }),
    );
  });

  test("a removal ends the login's streams on all managers", LONG, async () => {
    const tom = await new Person(hosts, "tom").logIn(far(), [
      "--role",
      "deploy",
      "--stack",
      "shop",
    ]);
    const tls =
      "D=$(docker context inspect -f '{{.Storage.TLSPath}}')/docker; unset DOCKER_CONTEXT";
    const streams = hosts.nodes.flatMap(({ address }) =>
      [
        "service logs -f shop_web",
        "events --since 1h",
        "exec shop_web.1 sh -c 'while echo on; do sleep 1; done'",
      ].map((command) =>
        tom.start(
          `${tls}; DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=$D docker -H tcp://${address}:2378 ${command}`,
        ),
      ),
    );
    await eventually("all print", WAIT_MS, () => streams.every(({ output }) => output !== ""));
    expect(streams.filter(({ hasEnded }) => hasEnded)).toEqual([]);
    await root.ok("skep access rm tom");
    await eventually("all have ended", 5_000, () => streams.every(({ hasEnded }) => hasEnded));
    await refuses(tom, "docker service ls", /was removed/);
  });

  test("each change has one record across elections, without its data", LONG, async () => {
    const writer = jane.start(
      "i=0; until [ -e enough ]; do i=$((i + 1)); echo hidden | docker secret create shop_n$i - || sleep 0.2; done",
    );
    const names = async () =>
      (await hosts.first.api("/secrets"))
        .map(({ Spec }) => Spec.Name)
        .filter((name) => name.startsWith("shop_n"));
    for (let election = 0; election < 3; election++) {
      const count = await eventually("a leader", WAIT_MS, async () => (await names()).length);
      await eventually("more writes", WAIT_MS, async () => (await names()).length > count + 3);
      const leader = await hosts.leader();
      await leader.crash();
      await leader.start();
    }
    jane.write("enough", "");
    await eventually("the writer ends", WAIT_MS, () => writer.hasEnded);
    const stored = await eventually("a leader", WAIT_MS, names);
    const records = (await audit("who=jane")).filter(({ Subject }) => Subject.startsWith("shop_n"));
    expect(records.map(({ Subject }) => Subject).sort()).toEqual(stored.sort());
    expect(JSON.stringify(await audit(""))).not.toMatch(/hidden|aGlkZGVu|-password/);
  });

  test(
    "without a quorum an admin still enters a task, and the audit learns of it",
    LONG,
    async () => {
      const { first } = hosts;
      const here = `--constraint node.hostname==${first.name}`;
      await root.ok(`docker service create -d --name rescue ${here} ${BUSYBOX_IMAGE} sleep 9999`);
      await settles("rescue");
      const ops = await new Person(hosts, "ops").logIn(first, ["--role", "admin"]);
      // Only the leader can have a node open a stream, so the admin names a container of this engine.
      const container = await ops.ok("docker ps -q -f name=rescue");
      first.cut();
      await eventually(
        "the quorum is lost",
        WAIT_MS,
        async () => (await root.sh("docker node ls")).code !== 0,
      );
      expect(await ops.ok(`docker exec ${container} echo in`)).toBe("in");
      first.heal();
      await eventually("the record", WAIT_MS, async () => (await audit("who=ops")).length > 0);
      expect(await audit("who=ops")).toMatchObject([
        { Action: "exec", Subject: expect.stringMatching(/^rescue\.1/) },
      ]);
    },
  );
});
