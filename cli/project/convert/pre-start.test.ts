import { expect, test } from "vitest";
import { convertProject, convertWeb, saying } from "../testing.ts";
import { withImagesOfOwners } from "./pre-start.ts";

const WEB = {
  user: "app",
  entrypoint: ["serve"],
  environment: { A: "1", B: "2" },
  ports: [{ target: 80, published: "80" }],
  networks: { default: { aliases: ["www"] } },
  labels: { "skep.http": "a.example", "skep.api": "read" },
  depends_on: { db: { condition: "service_healthy" } },
  volumes: [{ type: "volume", source: "data", target: "/data" }],
  pre_start: [
    { command: ["migrate"], environment: { B: "3" } },
    { image: "busybox", user: "root" },
  ],
};
const PROJECT = { services: { db: { image: "db" } }, volumes: { data: {} } };

test("the steps wait for the dependencies and for each other, and the service for them", () => {
  const { spec, said } = convertWeb(WEB, PROJECT);
  expect(said).toEqual([]);
  expect(spec.Services.map(({ Name, Labels }) => [Name, Labels["skep.after"]])).toEqual([
    ["shop_web", "db:healthy,web-pre-start-2:completed"],
    ["shop_web-pre-start-1", "db:healthy"],
    ["shop_web-pre-start-2", "web-pre-start-1:completed"],
    ["shop_db", undefined],
  ]);
});

test("a step has its service's variables and data, and none of its command, user or traffic", () => {
  const { spec, container } = convertWeb(WEB, PROJECT);
  const { Labels, Mode, EndpointSpec, TaskTemplate } = spec.Services[1];
  expect(TaskTemplate.ContainerSpec).toEqual({
    Image: "web",
    Args: ["migrate"],
    Env: ["A=1", "B=3"],
    Mounts: container.Mounts,
    Healthcheck: { Test: ["NONE"] },
    Labels: { "com.docker.stack.namespace": "shop", "skep.step-of": "shop_web" },
  });
  expect(TaskTemplate.Networks).toEqual([{ Target: "shop_default", Aliases: ["web-pre-start-1"] }]);
  expect([Mode, TaskTemplate.RestartPolicy]).toEqual([
    { ReplicatedJob: {} },
    { Condition: "none" },
  ]);
  expect([EndpointSpec?.Ports, Labels["skep.http"], Labels["skep.api"]]).toEqual([
    undefined,
    undefined,
    "read",
  ]);
});

test("a step shares a single replica's anonymous volume", () => {
  const { spec, container } = convertWeb({
    volumes: [{ type: "volume", target: "/d" }],
    pre_start: [{}],
  });
  const [{ Source }] = spec.Services[1].TaskTemplate.ContainerSpec.Mounts;
  expect(Source).toBe(container.Mounts[0].Source.replace("{{.Task.Slot}}", "1"));
});

test("a service without replicas has no steps", () => {
  expect(convertWeb({ scale: 0, pre_start: [{}] }).spec.Services).toHaveLength(1);
});

test("refuses a step for each replica, and a service with a step's name", () => {
  expect(convertWeb({ pre_start: [{ per_replica: true }] }).said).toEqual(
    saying(/^refused services.web.pre_start.0.per_replica/),
  );
  const services = { "web-pre-start-1": { image: "a" } };
  expect(convertWeb({ pre_start: [{}] }, { services }).said).toEqual(saying(/Rename that service/));
});

test("only a step with its service's image gets that service's build", () => {
  const [web, ...others] = convertWeb(WEB, PROJECT).spec.Services;
  const ContainerSpec = { Image: "web@sha256:1", Labels: { "skep.image-id": "7", other: "a" } };
  const specs = withImagesOfOwners({ name: "shop", services: { web: { ...WEB, image: "web" } } }, [
    { ...web, TaskTemplate: { ContainerSpec } },
    ...others,
  ]);
  expect(specs[1].TaskTemplate.ContainerSpec).toMatchObject({
    Image: "web@sha256:1",
    Labels: { "skep.image-id": "7" },
  });
  expect(specs.slice(2)).toEqual(others.slice(1));
});

test("a deploy's --timeout leaves a step as it is, which would otherwise run again", () => {
  const project = { services: { db: { image: "db", pre_start: [{ command: ["a"] }] } } };
  const running = convertProject(project).spec.Services;
  const { Services } = convertProject(project, {
    cluster: { running },
    startTimeoutMs: 900_000,
  }).spec;
  expect(Services.map(({ Labels }) => Labels["skep.start.timeout"])).toEqual(["15m", "10m"]);
  expect(Services[1]).toEqual(running[1]);
});
