/** Words the fields of a container's spec. */

import type { Setting } from "../../../shared/domain/api/settings-report.ts";
import { taggedImage } from "../../../shared/domain/images/image-name.ts";
import {
  type ContainerHook,
  type ContainerSpec,
  DEFAULTS,
  type FileTarget,
  type HealthConfig,
  type Mount,
} from "../../../shared/domain/spec.ts";
import type { Names } from "./names.ts";
import {
  byName,
  commandText,
  durationText,
  fieldsOf,
  group,
  LITERAL,
  labelRows,
  PRIVATE,
  pairsOf,
  type Row,
  row,
  sizeText,
} from "./rows.ts";

export function containerSettings(container: ContainerSpec, names: Names): readonly Setting[] {
  const {
    Env = [],
    Mounts = [],
    Secrets = [],
    Configs = [],
    Healthcheck,
    Labels = {},
    ...rest
  } = container;
  // The last value of a variable counts.
  const variables = new Map(Env.map((entry) => [entry.split("=", 1)[0] ?? "", entry]));
  const secrets = Secrets.flatMap(({ SecretName = "", SecretID = "", File }) =>
    fileRow(SecretName, "/run/secrets/", File, names.dataVersion("secret", SecretID)),
  );
  const configs = Configs.flatMap(({ ConfigName = "", ConfigID = "", File }) =>
    fileRow(ConfigName, "/", File, names.dataVersion("config", ConfigID)),
  );
  return [
    ...group("Container", processRows(rest)),
    ...group(
      "Environment",
      byName(
        [...variables].map(([Name, entry]) => ({
          Name,
          Value: entry.slice(Name.length + 1),
          ...PRIVATE,
        })),
      ),
    ),
    ...group("Mounts", byName(Mounts.flatMap(mountRow))),
    ...group("Secrets", byName(secrets)),
    ...group("Configs", byName(configs)),
    ...group("Health check", healthRows(Healthcheck)),
    ...group("Container labels", labelRows(Labels)),
  ];
}

function processRows(container: ContainerSpec): readonly Row[] {
  const {
    Image = "",
    Command,
    Args,
    Dir,
    User,
    Groups = [],
    Hostname,
    Init,
    ReadOnly,
    ...more
  } = container;
  const {
    StopSignal = "",
    StopGracePeriod = DEFAULTS.container.StopGracePeriod,
    TTY,
    OpenStdin,
    ...security
  } = more;
  const { CapabilityAdd, CapabilityDrop, Privileges, Sysctls, Ulimits = [], ...others } = security;
  const { Hosts, DNSConfig = {}, FromLabels = {}, Isolation, ...unworded } = others;
  const { Privileged, ShmSize, Devices, Gpus, EngineOptions, PostStart, PreStop } = FromLabels;
  const { Port, Path = "", Cmd } = FromLabels.Check ?? {};
  const grace = durationText(StopGracePeriod) || "0 s";
  return [
    row("Image", Image && taggedImage(Image), LITERAL),
    row("Entrypoint", commandText(Command), PRIVATE),
    row("Command", commandText(Args), PRIVATE),
    row("Working directory", Dir, LITERAL),
    row("User", User, LITERAL),
    row("Groups", Groups.toSorted().join(", "), LITERAL),
    row("Hostname", Hostname, LITERAL),
    row("Init process", Init === undefined ? "" : Init || "No"),
    row("Read-only root", ReadOnly),
    row("Terminal", TTY),
    row("Open input", OpenStdin),
    row("Stop signal", StopSignal, LITERAL),
    row("Time to stop", grace),
    row("Privileged", Privileged),
    row("Added capabilities", CapabilityAdd?.toSorted(), LITERAL),
    row("Dropped capabilities", CapabilityDrop?.toSorted(), LITERAL),
    row("Security options", fieldsOf(Privileges), LITERAL),
    row("Kernel parameters", pairsOf(Sysctls), LITERAL),
    row(
      "Ulimits",
      Ulimits.map(({ Name, Soft = 0, Hard = 0 }) => `${Name}=${Soft}:${Hard}`).sort(),
      LITERAL,
    ),
    row("Extra hosts", Hosts, LITERAL),
    row("DNS servers", DNSConfig.Nameservers, LITERAL),
    row("DNS search", DNSConfig.Search, LITERAL),
    row("DNS options", DNSConfig.Options, LITERAL),
    row("Shared memory", sizeText(ShmSize)),
    row("Devices", Devices, LITERAL),
    row("GPUs", Gpus, LITERAL),
    row("Engine options", EngineOptions, PRIVATE),
    row("After the start", PostStart?.map(hookText), PRIVATE),
    row("Before the stop", PreStop?.map(hookText), PRIVATE),
    row("Traffic check", Port === undefined ? commandText(Cmd) : Port + Path, PRIVATE),
    row("Isolation", Isolation !== "default" && Isolation),
    row("Other options", fieldsOf(unworded), PRIVATE),
  ].flat();
}

function hookText({ Cmd, ...options }: ContainerHook): string {
  return [commandText(Cmd), ...fieldsOf(options)].join(", ");
}

function mountRow(mount: Mount): readonly Row[] {
  const { Type = DEFAULTS.mount.Type, Source = "", Target = "", ReadOnly, ...options } = mount;
  // A volume's labels only repeat its stack.
  const { Labels, ...VolumeOptions } = options.VolumeOptions ?? {};
  const kind = Type === "bind" ? "host path" : Type;
  const source =
    Source === "" && Type === "volume" ? "anonymous volume" : `${kind} ${Source}`.trim();
  const text = [source, ReadOnly && "read-only", ...fieldsOf({ ...options, VolumeOptions })];
  const hasOptions = pairsOf(VolumeOptions.DriverConfig?.Options).length > 0;
  return row(Target, text.filter(Boolean).join(", "), hasOptions ? PRIVATE : LITERAL);
}

const USUAL_MODE = 0o444;

/** @param folder holds a file whose name is no absolute path */
function fileRow(
  name: string,
  folder: string,
  file: FileTarget | undefined,
  version = 1,
): readonly Row[] {
  const { Name = "", UID = "0", GID = "0", Mode = USUAL_MODE } = file ?? {};
  const owner = `${UID || 0}:${GID || 0}`;
  const parts = [
    file === undefined ? "for the runtime" : Name.startsWith("/") ? Name : folder + Name,
    owner !== "0:0" && `owner ${owner}`,
    Mode !== USUAL_MODE && `mode 0${Mode.toString(8)}`,
    version > 1 && `version ${version}`,
  ];
  return row(name, parts.filter(Boolean).join(", "), LITERAL);
}

function healthRows(health: HealthConfig = {}): readonly Row[] {
  const {
    Test: [kind, ...words] = [],
    Interval,
    Timeout,
    Retries,
    StartPeriod,
    StartInterval,
  } = health;
  if (kind === "NONE") return row("Command", "Turned off");
  return [
    row("Command", kind === "CMD-SHELL" ? words.join(" ") : commandText(words), PRIVATE),
    row("Every", durationText(Interval)),
    row("Timeout", durationText(Timeout)),
    row("Unhealthy after", Retries && `${Retries} ${Retries === 1 ? "failure" : "failures"}`),
    row("Time to start", durationText(StartPeriod)),
    row("While starting, every", durationText(StartInterval)),
  ].flat();
}
