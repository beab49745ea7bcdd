import { expect, test } from "vitest";
import { map, object, string } from "../../util/document.ts";
import { NETWORK_SPEC, SECRET_SPEC, SERVICE_SPEC } from "../spec.ts";
import { labelsWithoutValues, withoutValues } from "./private-fields.ts";

const container = (ContainerSpec) =>
  withoutValues({ TaskTemplate: { ContainerSpec } }, SERVICE_SPEC).TaskTemplate.ContainerSpec;

test("keeps the names of variables, and no word of a command", () => {
  const given = {
    Image: "app:1",
    Env: ["A=b=c", "EMPTY=", "UNSET"],
    Command: ["sh", "-c"],
    Args: [],
    Healthcheck: { Test: ["CMD-SHELL", "redis-cli -a x ping"], Retries: 3 },
    Unknown: "x",
  };
  expect(container(given)).toEqual({
    Image: "app:1",
    Env: ["A=[hidden]", "EMPTY=[hidden]", "UNSET"],
    Command: ["[hidden]"],
    Args: [],
    Healthcheck: { Test: ["CMD-SHELL", "[hidden]"], Retries: 3 },
  });
});

test.each([
  ["team", "shop", "shop"],
  ["traefik.enable", "true", "true"],
  ["traefik.http.middlewares.a.basicauth.users", "ann:$2y$05$x", "[hidden]"],
  ["caddy.basic_auth.ann", "JDJhJDE0", "[hidden]"],
  ["homepage.widget.key", "abc123", "[hidden]"],
  ["ofelia.job-exec.dump.command", "dump", "[hidden]"],
  ["notes", "https://hooks.example.com/T0/B0/x", "[hidden]"],
  ["com.docker.stack.image", "app:1@sha256:ab", "app:1@sha256:ab"],
  ["skep.http.auth", "secret:users", "secret:users"],
  ["skep.http.auth", "ann:$2y$05$x", "[hidden]"],
  ["skep.scale.redis.url", "redis://queue:6379/0", "redis://queue:6379/0"],
  ["skep.scale.redis.url", "redis://:x@queue:6379/0", "[hidden]"],
  ["skep.backup.command", "dump", "[hidden]"],
  ["skep.lb.check", "8008/primary?token=x", "8008/primary?[hidden]"],
  ["skep.lb.check", '["ready","x"]', "cmd:[hidden]"],
])("shows the label %s=%s as %s", (name, value, shown) => {
  expect(labelsWithoutValues({ [name]: value })).toEqual({ [name]: shown });
});

test("keeps the options that say where a volume is stored", () => {
  const shape = object({ Options: map(string) });
  const optionsWithoutValues = (Options) => withoutValues({ Options }, shape).Options;
  const folder = { type: "none", o: "bind,ro", device: "/srv" };
  expect(optionsWithoutValues(folder)).toEqual(folder);
  const share = { type: "cifs", o: "rw,username=ann,password=a,,b", token: "x" };
  expect(optionsWithoutValues(share)).toEqual({
    type: "cifs",
    o: "rw,[hidden]",
    token: "[hidden]",
  });
});

/** Each text is `?x=` with its field, which no rule takes for a harmless value. */
function filled(shape, field) {
  if (shape.kind === "list") return [filled(shape.of, field)];
  if (shape.kind === "map") return { name: filled(shape.of, field) };
  if (shape.kind !== "object") {
    return ["string", "base64", "anything"].includes(shape.kind) ? `?x=<${field}>` : 1;
  }
  const inner = (name) => [...field.split(".").slice(-1), name].join(".");
  const fields = Object.entries(shape.fields);
  return Object.fromEntries(fields.map(([name, one]) => [name, filled(one, inner(name))]));
}

test("keeps only these texts: decide for each new field whether it is private", () => {
  const shapes = [SERVICE_SPEC, NETWORK_SPEC, SECRET_SPEC];
  const copies = shapes.map((shape) => withoutValues(filled(shape, "Spec"), shape));
  const kept = new Set(JSON.stringify(copies).match(/(?<=<)[\w.]+(?=>)/g));
  expect([...kept].sort()).toMatchInlineSnapshot(`
    [
      "Config.AuxiliaryAddresses",
      "Config.Gateway",
      "Config.IPRange",
      "Config.Subnet",
      "ConfigFrom.Network",
      "Configs.ConfigID",
      "Configs.ConfigName",
      "ContainerSpec.CapabilityAdd",
      "ContainerSpec.CapabilityDrop",
      "ContainerSpec.Dir",
      "ContainerSpec.Groups",
      "ContainerSpec.Hostname",
      "ContainerSpec.Hosts",
      "ContainerSpec.Image",
      "ContainerSpec.StopSignal",
      "ContainerSpec.Sysctls",
      "ContainerSpec.User",
      "CredentialSpec.Config",
      "CredentialSpec.File",
      "CredentialSpec.Registry",
      "DNSConfig.Nameservers",
      "DNSConfig.Options",
      "DNSConfig.Search",
      "DiscreteResourceSpec.Kind",
      "Driver.Name",
      "DriverConfig.Name",
      "File.GID",
      "File.Name",
      "File.UID",
      "FromLabels.Devices",
      "FromLabels.Gpus",
      "IPAM.Driver",
      "ImageOptions.Subpath",
      "LogDriver.Name",
      "Mounts.Consistency",
      "Mounts.Source",
      "Mounts.Target",
      "NamedResourceSpec.Kind",
      "NamedResourceSpec.Value",
      "NetworkAttachmentSpec.ContainerID",
      "Networks.Addresses",
      "Networks.Aliases",
      "Networks.Target",
      "Placement.Constraints",
      "Platforms.Architecture",
      "Platforms.OS",
      "Ports.Name",
      "PostStart.User",
      "PostStart.WorkingDir",
      "PreStop.User",
      "PreStop.WorkingDir",
      "SELinuxContext.Level",
      "SELinuxContext.Role",
      "SELinuxContext.Type",
      "SELinuxContext.User",
      "Seccomp.Profile",
      "Secrets.SecretID",
      "Secrets.SecretName",
      "Spec.Driver",
      "Spec.Name",
      "Spec.Scope",
      "Spread.SpreadDescriptor",
      "Templating.Name",
      "TmpfsOptions.Options",
      "Ulimits.Name",
      "VolumeOptions.Subpath",
    ]
  `);
});
