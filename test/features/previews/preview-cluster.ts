/** A cluster in one process, with production `shop`, and `staging` whose previews are enabled. */
import { LeaderWrites } from "../../../manager/control/writes-server.ts";
import { removePreviews } from "../../../manager/features/previews/removal-loop.ts";
import { reportPreview } from "../../../manager/features/previews/report.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { newMeta } from "../../../manager/store/new-meta.ts";
import { previewsIn } from "../../../manager/store/previews.ts";
import { TABLE_NAMES } from "../../../manager/store/schema.ts";
import { formatApiCaller } from "../../../shared/domain/api/api-caller.ts";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { parseJson } from "../../../shared/util/document.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";

export const IMAGE = "app:1";
export const STACK = "staging-pr-42";
export const SITE = { "skep.http": "web-pr-42.preview.test:80", "skep.http.auth": "secret:users" };
const BACKUPS = {
  "skep.backup": "manual",
  "skep.backup.repository": "url",
  "skep.backup.password": "password",
};

export const inStack = (stack, name, rest = {}) => ({
  Name: `${stack}_${name}`,
  ...rest,
  Labels: { [STACK_LABEL]: stack, ...rest.Labels },
});

export function app(stack, name, { container, Networks, ...rest } = {}) {
  // A preview's service may not be on a node's default bridge.
  const usual = stack === STACK && !rest.Labels?.["skep.http"] ? [{ Target: "none" }] : undefined;
  return {
    ...inStack(stack, name, rest),
    TaskTemplate: { ContainerSpec: { Image: IMAGE, ...container }, Networks: Networks ?? usual },
  };
}

export const mounting = (Source) => ({ Mounts: [{ Type: "volume", Source, Target: "/data" }] });
export const base64 = (text) => Buffer.from(text).toString("base64");

/** What a deploy of `stack` has: a site, a database, a network and a secret. */
export function shopIn(stack, site = SITE, ofDatabase = {}) {
  const Networks = [{ Target: `${stack}_default` }];
  const Secrets = [{ SecretName: `${stack}_key`, File: { Name: "key" } }];
  return {
    Networks: [inStack(stack, "default")],
    Secrets: [inStack(stack, "key", { Data: base64(`key of ${stack}`) })],
    Services: [
      app(stack, "web", { Labels: site, Networks, container: { Secrets } }),
      app(stack, "db", { Labels: ofDatabase, Networks, container: mounting(`${stack}_data`) }),
    ],
  };
}

export class PreviewCluster extends MoveCluster {
  static async withStaging() {
    const cluster = await PreviewCluster.start();
    const admin = cluster.client();
    await admin.create("network", { Name: "ingress", Driver: "overlay", Ingress: true });
    const users = "ada:secret";
    for (const [Name, text] of Object.entries({
      users,
      url: "rest:http://backups.test/",
      password: "p",
    }))
      await admin.create("secret", { Name, Data: base64(text) });
    await admin.deploy("shop", shopIn("shop", { "skep.http": "shop.test:80" }));
    await admin.deploy("staging", shopIn("staging", { "skep.http": "staging.test:80" }, BACKUPS));
    await cluster.run(5);
    await cluster.noteBackup("staging_data");
    await admin.act("enable-previews", "staging", { Domain: "preview.test", AuthSecret: "users" });
    return cluster;
  }

  protected override startMore(ports, signal): void {
    super.startMore(ports, signal);
    removePreviews({ ...ports, views: this.leaderViews }, signal);
  }

  /** Stores what a good backup leaves. */
  noteBackup(id, pausedMs = 1, service = "staging_db") {
    return this.store.update((tx) => {
      const [{ id: serviceId }] = tx.by("service", "name", service);
      tx.update("volumeHome", { ...tx.get("volumeHome", id), series: "series" });
      const times = { takenMs: this.clock.now(), endedMs: this.clock.now(), pausedMs };
      const last = {
        snapshot: "5c1f09ab".repeat(8),
        series: "series",
        bytes: 9,
        ...times,
      };
      const stored = tx.get("volumeBackup", id);
      const record = { id, meta: newMeta(), schedule: "", sinceMs: 0, ...stored, serviceId, last };
      tx[stored ? "update" : "create"]("volumeBackup", record);
    });
  }

  /** @param accessId an admin has none */
  client(accessId = undefined) {
    const kind = accessId ? "login" : "admin";
    const name = accessId ?? "root";
    const caller = formatApiCaller({
      kind,
      name,
      from: "test",
      accessId,
      images: accessId && [IMAGE],
    });
    const { store, rng, clock } = this;
    const ports = {
      store,
      rng,
      features: FEATURES,
      hostNetworks: () => [],
      now: () => clock.now(),
    };
    const writes = new LeaderWrites({ ...ports, consensus: { leadership: () => undefined } });
    const { signal } = new AbortController();
    const sender = { caller, guard: "accept", client: name, registryAuth: new Uint8Array() };
    const act = async (action, subject, document = {}) => {
      const request = { ...sender, action, subject, argumentsJson: jsonBytes(document) };
      const { answerJson } = await writes.actOnCluster(request, signal);
      return answerJson.length === 0 ? undefined : parseJson(answerJson);
    };
    return {
      act,
      create: (kind, spec) => writes.create({ ...sender, kind, specJson: jsonBytes(spec) }, signal),
      update: (name, change) => {
        const { id, meta, spec } = this.named("service", name);
        const specJson = jsonBytes({ ...spec, ...change(spec) });
        const request = { kind: "service", id, versionIndex: meta.versionIndex, specJson };
        return writes.update(
          { ...sender, ...request, registryAuthFrom: "spec", rollback: "" },
          signal,
        );
      },
      open: (Name = "pr-42", rest = {}) => act("open-preview", "staging", { Name, ...rest }),
      deploy: async (stack, Spec, rest = {}) => {
        const result = await act("deploy-stack", stack, { Spec, ...rest });
        if (result.Refusals.length === 0) return result;
        throw new Error(
          result.Refusals.map(({ Name, Message }) => `${Name}: ${Message}`).join("\n"),
        );
      },
    };
  }

  async login(name, stacks, grants = []) {
    const rights = { name, role: "deploy", stacks, grants, expiresMs: 4e12 };
    await this.store.update((tx) => tx.create("access", { id: name, meta: newMeta(), ...rights }));
    return this.client(name);
  }

  /** Does what `skep up staging --preview NAME` does. */
  async up(name = "pr-42", client = this.client()) {
    const { Stack, ID } = await client.open(name);
    await this.run(5);
    const site = { ...SITE, "skep.http": `web-${name}.preview.test:80` };
    await client.deploy(Stack, shopIn(Stack, site), { Preview: ID, ...this.variablesOf(Stack) });
    await this.run(5);
  }

  /** Returns what a deploy of the stack must say about its variables. */
  variablesOf(stack) {
    const record = this.store.view((tx) => tx.get("stackVariables", stack));
    return record && { Variables: { Revision: record.revision } };
  }

  named(kind, name) {
    return this.store.view((tx) => tx.by(kind, "name", name)[0]);
  }

  previews() {
    return this.store.view((tx) => previewsIn(tx).map((stack) => reportPreview(tx, stack)));
  }

  /** Lists each stored object and each volume on a disk that mentions the text, but for the audit. */
  tracesOf(text) {
    const tables = TABLE_NAMES.filter((table) => table !== "auditRecord");
    const stored = this.store.view((tx) =>
      tables.flatMap((table) =>
        [...tx.all(table)].flatMap((one) => (JSON.stringify(one).includes(text) ? table : [])),
      ),
    );
    const onDisks = ["a", "b", "c"].flatMap((id) => {
      const rows = JSON.stringify([...this.disk(id).answer(new Map())]);
      return rows.includes(text) ? `the disk of ${id}` : [];
    });
    return [...stored, ...onDisks];
  }
}
