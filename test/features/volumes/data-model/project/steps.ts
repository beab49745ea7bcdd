/** What a developer does with a project. Each edit of the file is deployed at once. */

import type { Turn } from "../steps.ts";
import { CHECKOUTS } from "./checkouts.ts";
import { CLIENTS, type Client, sendsWholeStack } from "./clients.ts";
import { SERVICE_KEYS, STACK } from "./compose-file.ts";
import { ACCEPTING_LABELS, type Developer } from "./developer.ts";

type ProjectTurn = Turn & { readonly operator: Developer };

const SOURCES = ["data", "./data", "/srv/data", ""];
const TARGETS = ["/var/lib/db", "/var/lib/db/data", "/data"];
const DATABASES = ["db:2", "db:1", "fork:1"] as const;

const without = <One>(all: readonly One[], one: One): One[] => all.filter((other) => other !== one);

export const PROJECT_ACTIONS = {
  up: ({ operator }) => operator.up(),
  checkout: ({ operator, pick }) => {
    operator.checkout = pick(without(CHECKOUTS, operator.checkout));
    operator.isDeployed = false;
    operator.note(`the next deploys come from ${operator.checkout}`);
  },
  client: ({ operator, pick }) => {
    operator.client = pick(without(Object.keys(CLIENTS) as Client[], operator.client));
    operator.isDeployed = false;
    operator.note(`the next deploys use ${CLIENTS[operator.client]}`);
  },
  "rename-service": async ({ operator, pick }) => {
    const service = pick(without(SERVICE_KEYS, operator.file.service));
    // Beside its old self, such a client's service with other storage is simply a second one.
    const isSecond = !sendsWholeStack(operator.client) && !(await operator.sharesStorage());
    return operator.up({ service }, isSecond ? { prune: true } : pick([{}, { prune: true }]));
  },
  "rename-source": ({ operator }) => {
    const { source } = operator.file;
    const renamed = source.replace(/data|store/, (name) => (name === "data" ? "store" : "data"));
    return source && operator.up({ source: renamed });
  },
  source: ({ operator, pick }) => {
    const { source, image } = operator.file;
    const sources = image === "app:1" ? without(SOURCES, "") : SOURCES;
    return operator.up({ source: pick(without(sources, source)) });
  },
  target: ({ operator, pick }) => {
    const { source, target } = operator.file;
    return source && operator.up({ target: pick(without(TARGETS, target)) });
  },
  image: ({ operator, pick }) => {
    const { image } = operator.file;
    return image !== "app:1" && operator.up({ image: pick(without(DATABASES, image)) });
  },
  replicas: ({ operator }) => operator.up({ replicas: 3 - operator.file.replicas }),
  label: ({ operator, pick }) => {
    const hasOne = Object.keys(operator.file.labels).length > 0;
    return operator.up({ labels: Object.fromEntries(hasOne ? [] : [pick(ACCEPTING_LABELS)]) });
  },
  shared: ({ operator }) => operator.up({ labels: { "skep.volume": "shared" } }),
  renew: ({ operator }) =>
    sendsWholeStack(operator.client) && operator.up({}, { renewAnonVolumes: true }),

  yes: ({ operator }) => {
    operator.saysYes = true;
    operator.note("the developer says yes from now until a command succeeds");
  },
  "accept-data": ({ operator }) => operator.acceptData(),

  scale: async ({ operator, pick }) => {
    const replicas = pick([2, 1, 1, 2, 0]);
    return operator.typeGuarded(`skep service scale -d ${await serviceOf(operator)}=${replicas}`);
  },
  update: async ({ operator }) =>
    operator.typeGuarded(`skep service update -d --force ${await serviceOf(operator)}`),
  rollback: async ({ operator, pick }) => {
    const what = pick([`stack rollback ${STACK}`, `service rollback ${await serviceOf(operator)}`]);
    return operator.typeGuarded(`skep ${what} -d`);
  },
  down: ({ operator }) => operator.type(`skep down --yes --timeout 20s -p ${STACK}`),
  stop: ({ operator }) => operator.type(`skep stop -d ${STACK}`),
  start: ({ operator }) => operator.type(`skep start -d ${STACK}`),
  run: async ({ operator }) => {
    const { exitCode } = await operator.type(`skep run -d --rm ${await serviceOf(operator)} job`);
    if (exitCode !== 0) return;
    await operator.sleep(2);
    await operator.afterStep(true);
    for (const { isRun, host, taskId } of operator.application.instances) {
      if (isRun) host.machine.end(taskId, 0);
    }
  },
  retire: async ({ operator, host }) => {
    if (host === operator.cluster.manager) return;
    const line = `skep node retire --yes --timeout 30s ${operator.nameOf(host)}`;
    if ((await operator.type(line)).exitCode !== 0) return;
    operator.note(`${host.name} goes off`);
    await host.powerOff();
  },
} satisfies Record<string, (turn: ProjectTurn) => unknown>;

/** After a rollback, the deployed service may have another name than the file's. */
async function serviceOf(developer: Developer): Promise<string> {
  const names = (await developer.services()).map(({ Spec }) => Spec.Name);
  const own = `${STACK}_${developer.file.service}`;
  return names.includes(own) ? own : (names[0] ?? own);
}
