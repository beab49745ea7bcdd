/** Cases about what a container sees inside: its mounts, files, limits and devices. */
import { expect } from "vitest";
import type { Cases } from "./compare.ts";
import type { Project } from "./project.ts";

/** Deploys, and returns each service's output once the service has ended. */
export function outputsOf(...services: readonly string[]): (project: Project) => Promise<object> {
  return async (project) => {
    await project.up();
    const outputs: Record<string, readonly string[]> = {};
    for (const service of services) outputs[service] = await project.output(service);
    return outputs;
  };
}

export const including = (...lines: readonly unknown[]): unknown =>
  expect.arrayContaining([...lines]);

/** Each device is /dev/null under another name. Every host gets this spec. */
export const CDI_SPEC = {
  cdiVersion: "0.6.0",
  kind: "skep.test/probe",
  devices: ["a", "b"].map((name) => ({
    name,
    containerEdits: {
      env: [`PROBE_${name}=on`],
      deviceNodes: [{ path: `/dev/probe-${name}`, hostPath: "/dev/null" }],
    },
  })),
};

export const CONTAINERS: Cases = {
  wide: {
    files: {
      ".env": "FROM_DOT_ENV=dot\nPASSWORD=pa$$word\n",
      "app.env": "FROM_FILE='a $b #c'\nOVERRIDDEN=file\n",
      "token.txt": "token\n",
      "app.conf": "key=$value\n",
    },
    see: outputsOf("process", "mounts", "names", "files", "privileged"),
    right: {
      process: including("DOLLAR=a$b", "EMPTY=", "second line", "/app/here", "1000 2000 3000"),
      mounts: including("/dev/shm 131072", "/scratch 1777 8192", "/ is read-only"),
      names: including("box", "192.0.2.7 legacy", "search shop.test"),
      files: including("/run/secrets/token: token", "/etc/inline.conf 440 1000 2000"),
      privileged: ["mounted"],
    },
  },
  cdi: {
    long: true,
    see: outputsOf("named", "reserved", "without"),
    right: {
      named: ["/dev/probe-a", "PROBE_a=on"],
      reserved: ["/dev/probe-b", "PROBE_b=on"],
      without: [],
    },
  },
  "image-defaults": {
    long: true,
    files: {
      "image/Dockerfile": [
        "FROM skep-test/busybox",
        'ENTRYPOINT ["echo", "entry"]',
        'CMD ["echo", "command"]',
        "ENV KEPT=image EMPTIED=image UNSET=image",
        "HEALTHCHECK --interval=1s --retries=1 CMD false",
      ].join("\n"),
    },
    see: outputsOf("plain", "command", "no-command", "entrypoint", "no-entrypoint", "variables"),
    right: { plain: ["entry echo command"], entrypoint: ["other"], "no-entrypoint": ["alone"] },
  },
  limits: {
    long: true,
    see: outputsOf("limited", "terminal", "host-processes"),
    right: { limited: including("67108864", "50"), terminal: ["terminal\r"] },
  },
  tmpfs: {
    long: true,
    see: async (project) => {
      await project.up();
      return project.firstLines("app");
    },
    right: ["written"],
  },
  "shm-and-privileges": {
    long: true,
    see: outputsOf("app"),
    right: { app: including(expect.stringMatching(/^shm +262144 /), "NoNewPrivs:\t1") },
  },
  "inline-config": { long: true, see: outputsOf("app"), right: { app: ["a=1", "/root"] } },
};
