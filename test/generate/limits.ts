/** Writes the manual's page of limits. Each value is the constant that the code enforces. */
import { MAX_SEARCHES } from "../../agent/features/logs/search-server.ts";
import { MAX_HELD, MAX_HELD_OF_SITE } from "../../agent/features/sites/waker/waker-server.ts";
import {
  CPU_SECONDS,
  MEMORY_MIB,
  READ_TIMEOUT_MS,
} from "../../cli/project/compose-bounds-driver.ts";
import { MAX_TRAVELLING_BYTES } from "../../cli/project/paths/travelling-files.ts";
import { MAX_FILES, MAX_SERVICES } from "../../cli/project/read/limits-driver.ts";
import { YAML_LIMITS } from "../../cli/project/read/yaml-limits.ts";
import { FIRST_DYNAMIC_PORT, LAST_DYNAMIC_PORT } from "../../manager/allocator/port-book.ts";
import { MOST_CONTAINERS } from "../../manager/control/attachment-writes.ts";
import { MAX_HOSTNAME, MAX_IMAGE } from "../../manager/control/container-rules.ts";
import { KEPT_VERSIONS as FILE_VERSIONS } from "../../manager/control/file-versions.ts";
import { MAX_DNS_NAME, MAX_FILE_NAME } from "../../manager/control/name-rules.ts";
import { MOST_SEGMENTS, PREFIXES } from "../../manager/control/network-rules.ts";
import { MAX_DOCUMENT_BYTES, MAX_WITH_PORTS_BYTES } from "../../manager/control/parse-document.ts";
import {
  MAX_ACTIONS,
  MAX_ALIAS,
  MAX_MOUNTS,
  MAX_TASKS,
} from "../../manager/control/service-spec.ts";
import { MAX_TOKENS } from "../../manager/control/ui-token-writes.ts";
import { MAX_LOGINS } from "../../manager/features/access/logins/actions.ts";
import { KEPT_RUNS } from "../../manager/features/cron/schedule.ts";
import { MAX_READERS as LIVE_READERS } from "../../manager/features/live/live-stream-server.ts";
import { MAX_READERS as LOG_READERS } from "../../manager/features/logs/broker/log-broker-server.ts";
import { MAX_OPEN } from "../../manager/features/plan/plans-driver.ts";
import { MAX_OBJECTS } from "../../manager/features/stacks/parse-deploy.ts";
import { KEPT_VERSIONS as STACK_VERSIONS } from "../../manager/features/stacks/version-writes.ts";
import { MAX_BODY_BYTES } from "../../manager/gateway/gateway-server.ts";
import { MAX_VERSIONS } from "../../manager/orchestrator/history.ts";
import { MAX_ENTRY_BYTES } from "../../manager/store/store.ts";
import {
  MAX_VALUE_BYTES,
  MAX_VARIABLES,
  MAX_VARIABLES_BYTES,
} from "../../shared/domain/api/stack-variables.ts";
import { MAX_UI_TOKEN_MS } from "../../shared/domain/objects.ts";
import { MAX_FILE_BYTES } from "../../shared/domain/spec.ts";
import { MAX_PORTS } from "../../shared/domain/specs/published-ports.ts";
import {
  MAX_FOLDER_BYTES,
  MAX_FOLDER_ENTRIES,
} from "../../shared/domain/volumes/packed-folders.ts";
import { MAX_INPUT_BYTES } from "../../shared/node/input-file.ts";
import { MAX_BODY_DEPTH, MAX_DEPTH } from "../../shared/util/document.ts";
import { table } from "./markdown.ts";

const MIB = 2 ** 20;
const DAY_MS = 86_400_000;

function count(value: number): string {
  return value.toLocaleString("en");
}

function size(bytes: number): string {
  return bytes % MIB === 0 ? `${bytes / MIB} MiB` : `${count(bytes)} bytes`;
}

/** Each heading has its rows: what is limited, and the limit. */
const SECTIONS: Record<string, Record<string, number | string>> = {
  "The cluster": {
    "replicas of a service, or completions of a job": MAX_TASKS,
    logins: MAX_LOGINS,
    "tokens of the web page": MAX_TOKENS,
    "the life of such a token": `${MAX_UI_TOKEN_MS / DAY_MS} days`,
  },
  "Requests and objects": {
    "the body of a request": `${size(MAX_BODY_BYTES)}, ${count(MAX_BODY_DEPTH)} levels deep`,
    "a service, as JSON": `${size(MAX_DOCUMENT_BYTES)}, ${MAX_DEPTH} levels deep`,
    "a service with a large range of ingress ports, as JSON": size(MAX_WITH_PORTS_BYTES),
    "a stack's services, networks, secrets and configs": `${MAX_OBJECTS} of each kind`,
    "all that one deploy stores": size(MAX_ENTRY_BYTES),
    "a stack's variables": `${count(MAX_VARIABLES)}, with ${size(MAX_VARIABLES_BYTES)} in all`,
    "the value of such a variable": size(MAX_VALUE_BYTES),
    "a secret's data": `less than ${size(MAX_FILE_BYTES.secret)}`,
    "a config's data": `less than ${size(MAX_FILE_BYTES.config)}`,
    "mounts of a service": MAX_MOUNTS,
    "template actions (`{{…}}`) in a service": MAX_ACTIONS,
  },
  "Characters in a name": {
    "a service or network": MAX_DNS_NAME,
    "a secret or config": MAX_FILE_NAME,
    "a container's host name": MAX_HOSTNAME,
    "a network alias": MAX_ALIAS,
    "an image": MAX_IMAGE,
  },
  Files: {
    "a Compose, env, configuration or key file": size(MAX_INPUT_BYTES),
    "Compose files of a project, counted each time that they are included": MAX_FILES,
    "their services, under all profiles": MAX_SERVICES,
    "their YAML tokens: keys, values, signs, comments and line ends": YAML_LIMITS.tokens,
    "their values, with aliases expanded": YAML_LIMITS.values,
    "their characters, with aliases expanded": YAML_LIMITS.characters,
    "levels of nesting in a Compose file": YAML_LIMITS.levels,
    "keys of one map in a Compose file": YAML_LIMITS.keys,
    "the time in which Compose must read a project": `${READ_TIMEOUT_MS / 1_000} s`,
    "its CPU time, where `prlimit` exists": `${CPU_SECONDS} s`,
    "its memory, where `prlimit` exists": `about ${count(MEMORY_MIB)} MiB`,
    "the mounted files and folders that a deploy sends, compressed": size(MAX_TRAVELLING_BYTES),
    "one such folder": `${size(MAX_FOLDER_BYTES)} in ${count(MAX_FOLDER_ENTRIES)} files`,
  },
  Networks: {
    "the prefix of an IPv4 subnet": `/${PREFIXES[32].least} to /${PREFIXES[32].most}`,
    "the prefix of an IPv6 subnet": `/${PREFIXES[128].least} to /${PREFIXES[128].most}`,
    "subnets of a network, in each address family": MOST_SEGMENTS,
    "published ports of a service": `${count(MAX_PORTS)}, and fewer in host mode`,
    "ports that the cluster chooses (`-p 80`)": `${FIRST_DYNAMIC_PORT} to ${LAST_DYNAMIC_PORT}`,
    "one node's containers of `docker run` on an attachable network with enough addresses":
      MOST_CONTAINERS,
  },
  "What the cluster keeps": {
    "versions of a service": MAX_VERSIONS,
    "versions of a stack": STACK_VERSIONS,
    "unused versions of a secret or config": FILE_VERSIONS,
    "runs of a scheduled job": KEPT_RUNS,
  },
  "Open at the same time": {
    "readers of `docker service logs` in the cluster": LOG_READERS,
    "searches of logs on a node": MAX_SEARCHES,
    "web pages and other readers of the live state at a manager": LIVE_READERS,
    "plans at a manager": MAX_OPEN,
    "requests that wait at an edge for a service to start from zero": MAX_HELD_OF_SITE,
    "such requests for all services": MAX_HELD,
  },
};

export function renderLimitsReference(): string {
  const sections = Object.entries(SECTIONS).map(([heading, limits]) => {
    const rows = Object.entries(limits).map(([what, limit]) => [
      what,
      typeof limit === "number" ? count(limit) : limit,
    ]);
    return `## ${heading}\n\n${table(["what", "limit"], rows)}`;
  });
  return `# Limits

<!-- \`npm run generate\` writes this page from the constants that test/generate/limits.ts imports. Do not edit it. -->

These limits are fixed. [The spec's reference](spec.md) has the ranges of single fields. [Running a cluster](../guides/operations.md) has
the limit on tasks, which depends on the managers' memory, and says [what Skep does not do](../guides/operations.md#what-skep-does-not-do).

${sections.join("\n\n")}
`;
}
