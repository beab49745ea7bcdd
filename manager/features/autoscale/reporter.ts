/** Chooses who asks a signal's server: the node that runs the server, or else the leader. */

import { fullNamesOf, isInStack } from "../../../shared/domain/labels/service-labels.ts";
import type { Secret, Service, Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import type { Question } from "../../../shared/features/autoscale/signals-topic.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import type { SecretWrite } from "../../api/feature.ts";
import { refuseInUse } from "../../control/in-use.ts";
import type { ReadTx } from "../../store/types.ts";
import { policyOf, type Query } from "./policy.ts";

const MAX_PASSWORD_BYTES = 8_192;

export type Reporter =
  /** Without a task, the leader asks. */
  { readonly question: Question; readonly task?: Task } | { readonly problem: string };

type Asker = Pick<Service, "spec" | "owner" | "confined">;

export function chooseReporter(tx: ReadTx, service: Asker, query: Query): Reporter {
  const { spec } = service;
  const secret = query.secret === undefined ? undefined : secretOf(tx, spec, query.secret);
  if (query.secret !== undefined && secret === undefined) {
    return { problem: `the secret ${query.secret} does not exist` };
  }
  if (secret !== undefined && secret.data.length > MAX_PASSWORD_BYTES) {
    return { problem: `the secret ${query.secret} is too long for a password` };
  }
  // `echo` and most editors end a file with a newline.
  const password = secret && new TextDecoder().decode(secret.data).replace(/\r?\n$/, "");
  const question = { ...query.question, ...(password && { password }) };
  const { host } = question.url;
  const server = serverOf(tx, service, host);
  if (server === undefined) {
    return isOutside(host) ? { question } : { problem: `the service ${host} does not exist` };
  }
  const [task] = runningTasks(tx, server).sort((a, b) => a.slot - b.slot || (a.id < b.id ? -1 : 1));
  return task ? { question, task } : { problem: `${server.spec.Name} has no running task` };
}

/** Leaves out the tasks of a node that is down, which keep the state that it last reported. */
export function runningTasks(tx: ReadTx, { id }: Service): Task[] {
  const runs = (task: Task): boolean =>
    isWanted(task) &&
    task.status.state === "running" &&
    tx.get("node", task.nodeId)?.status.state !== "down";
  return tx.by("task", "service", id).filter(runs);
}

function secretOf(tx: ReadTx, spec: ServiceSpec, name: string): Secret | undefined {
  return fullNamesOf(spec, name).flatMap((one) => tx.by("secret", "name", one))[0];
}

/** As a grant and `Service.confined` name it. */
export function signalOf(host: string): string {
  return `signal=${host.toLowerCase()}`;
}

/** Another stack's service may have got the name since a login has set the signal up. */
export function serverOf(
  tx: ReadTx,
  { spec, owner, confined }: Asker,
  host: string,
): Service | undefined {
  const names = fullNamesOf(spec, host.replace(/^tasks\.(?=[^.]+$)/, ""));
  const servers = names.flatMap((name) => tx.by("service", "name", name));
  return servers.find((one) => one.owner === owner || !confined?.includes(signalOf(host)));
}

/** Returns the other stacks' services that the signals of a team's service ask. */
export function foreignServersOf(tx: ReadTx, service: Asker): readonly Service[] {
  const { queries = [] } = (service.owner !== undefined && policyOf(service.spec)) || {};
  const servers = queries.flatMap(({ question }) => serverOf(tx, service, question.url.host) ?? []);
  return servers.filter(({ owner }) => owner !== service.owner);
}

/** A mistyped service's name must not send the password to whatever the leader's DNS finds. */
function isOutside(host: string): boolean {
  return host === "localhost" || (/[.:]/.test(host) && !/^tasks\.[^.]+$/.test(host));
}

/** Refuses a newly named secret that does not exist, and warns of a server that does not. */
export function checkServers(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
): readonly string[] {
  return (policyOf(spec)?.queries ?? []).flatMap(({ question: { signal, url }, secret }) => {
    const [secretLabel, urlLabel] = [`skep.scale.${signal}.secret`, `skep.scale.${signal}.url`];
    const isNew = secret !== undefined && secret !== stored?.Labels?.[secretLabel];
    if (isNew && secretOf(tx, spec, secret) === undefined) {
      const how = isInStack(spec)
        ? "declare it in the stack's file"
        : "skep secret create makes one";
      refuse(
        `Labels[${show(secretLabel)}]`,
        `${show(secret)}: expected a secret that exists: ${how}`,
      );
    }
    // The docker CLI creates a stack's services in any order.
    if (isInStack(spec) || isOutside(url.host) || serverOf(tx, { spec }, url.host)) return [];
    return [
      `Labels[${show(urlLabel)}]: the service ${url.host} does not exist yet. ` +
        "A server outside the cluster needs its full name or its address",
    ];
  });
}

/** Without its password a signal fails, and the count would never fall again. */
export function checkSecret(tx: ReadTx, { kind, stored }: SecretWrite): void {
  if (kind !== "remove") return;
  const { Name = "" } = stored.spec;
  const namesIt = ({ spec }: Service): boolean =>
    (policyOf(spec)?.queries ?? []).some(
      ({ secret }) => secret !== undefined && secretOf(tx, spec, secret)?.spec.Name === Name,
    );
  const users = [...tx.all("service")].filter(namesIt).map(({ spec }) => spec.Name ?? "");
  if (users.length > 0) refuseInUse(tx, "secret", Name, users.sort());
}
