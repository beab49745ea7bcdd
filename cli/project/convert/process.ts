/** Converts what a container runs, as whom, and how it is checked and stopped. */

import { LABELS } from "../../../shared/domain/gen/labels.ts";
import type { ContainerSpec, Driver, HealthConfig, Labels } from "../../../shared/domain/spec.ts";
import { expandHostname } from "../../../shared/domain/specs/expand-spec.ts";
import { TemplateError } from "../../../shared/domain/specs/template.ts";
import type { Healthcheck, Hook } from "../read/model.ts";
import {
  byText,
  defined,
  nanoseconds,
  type Part,
  type ServiceScope,
  someOf,
  stackLabels,
} from "./scope.ts";

export function processOf(scope: ServiceScope): Part {
  const { service } = scope;
  const container = defined<ContainerSpec>({
    Command: entrypointOf(scope),
    Args: someOf(service.command),
    Hostname: service.hostname,
    Env: someOf(environmentOf(scope)),
    Dir: service.working_dir,
    User: service.user,
    Groups: someOf(service.group_add),
    Init: service.init,
    TTY: service.tty,
    OpenStdin: service.stdin_open,
    ReadOnly: service.read_only,
    StopSignal: service.stop_signal,
    StopGracePeriod: nanoseconds(service.stop_grace_period),
    Healthcheck: service.healthcheck && healthOf(service.healthcheck),
    Isolation: service.isolation as ContainerSpec["Isolation"],
    Sysctls: service.sysctls,
  });
  const LogDriver = defined<Driver>({
    Name: service.logging?.driver,
    Options: service.logging?.options,
  });
  return {
    container,
    ...(LogDriver && { task: { LogDriver } }),
    labels: {
      ...hooksLabel(LABELS.postStart.name, service.post_start),
      ...hooksLabel(LABELS.preStop.name, service.pre_stop),
    },
    engine: {
      Domainname: service.domainname,
      Runtime: service.runtime,
      Annotations: service.annotations,
      StorageOpt: service.storage_opt,
    },
  };
}

function hooksLabel(name: string, hooks: readonly Hook[] = []): Labels {
  const commands = hooks.map(({ command, user, privileged, working_dir, environment = {} }) => ({
    Cmd: command,
    User: user,
    Privileged: privileged,
    WorkingDir: working_dir,
    Env: someOf(
      Object.entries(environment).map(([key, value]) => (value === null ? key : `${key}=${value}`)),
    ),
  }));
  return commands.length === 0 ? {} : { [name]: JSON.stringify(commands) };
}

/** One empty word tells the engine to drop the image's entrypoint, and its command with it. */
function entrypointOf({ service, say }: ServiceScope): readonly string[] | undefined {
  if (service.entrypoint?.length !== 0) return someOf(service.entrypoint);
  if (someOf(service.command) !== undefined) return [""];
  const why = "a service can drop its image's entrypoint only together with the image's command";
  say("lost", ["entrypoint"], `${why}. Write that command into command`);
  return undefined;
}

function environmentOf(scope: ServiceScope): readonly string[] {
  return Object.entries(scope.service.environment ?? {})
    .map(([name, value]) => (value === null ? name : `${name}=${literal(scope, name, value)}`))
    .toSorted(byText((entry) => entry));
}

/**
 * A cluster expands `{{.Task.Slot}}` in the environment. Other text in braces is the application's
 * own template, and must reach it as it does under Compose.
 */
function literal({ project, service, say }: ServiceScope, name: string, value: string): string {
  const labels = stackLabels(project, { ...service.labels, ...service.deploy?.labels });
  try {
    expandHostname(value, {
      service: { id: "id", name: "name", labels },
      node: { id: "id", hostname: "hostname", os: "linux", architecture: "x86_64" },
      task: { id: "id", slot: 1 },
    });
    return value;
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    if (/\{\{[^}]*\.(?:Service|Node|Task)\b/.test(value)) {
      say("notice", ["environment", name], `the braces stay as they are: ${error.message}`);
    }
    return value.replaceAll("{{", '{{"{{"}}');
  }
}

function healthOf(check: Healthcheck): HealthConfig | undefined {
  if (check.disable === true) return { Test: ["NONE"] };
  return defined<HealthConfig>({
    Test: someOf(check.test),
    Interval: nanoseconds(check.interval),
    Timeout: nanoseconds(check.timeout),
    Retries: check.retries,
    StartPeriod: nanoseconds(check.start_period),
    StartInterval: nanoseconds(check.start_interval),
  });
}
