import { expect, test } from "vitest";
import { reasonInText } from "../../../../shared/domain/api/docker-refusals.ts";
import { convertProject } from "../../../project/testing.ts";
import { withoutRefusedLabels } from "./refused-labels.ts";

const FIXED = { networks: { n: { ipv4_address: "172.31.7.2" } } };

test.each([
  ["a field's label is left out", FIXED, "skep.address", true],
  [
    "the file's own label stays refused",
    { deploy: { labels: { "skep.address": "x" } } },
    "skep.address",
    false,
  ],
  [
    "a port keeps its address",
    { ports: [{ target: 1, host_ip: "127.0.0.1" }] },
    "skep.publish.bind",
    false,
  ],
])("%s", (_, service, label, isLost) => {
  const project = { name: "shop", services: { dns: { image: "dns", ...service } } };
  const Reason = { kind: "bad-field", field: `Labels["${label}"]` };
  const refusal = { Kind: "service", Name: "shop_dns", Message: `${Reason.field}: in use`, Reason };
  const { spec, remarks } = withoutRefusedLabels(project, convertProject(project).spec, [refusal]);
  const lost = { verdict: "lost", path: ["services", "dns", "networks"], message: "in use" };
  expect([label in spec.Services[0].Labels, remarks]).toEqual([!isLost, isLost ? [lost] : []]);
});

test("a field that is lost for a missing grant is marked so", () => {
  const project = { name: "shop", services: { dns: { image: "dns", ...FIXED } } };
  const Message = 'Labels["skep.address"]: no grant';
  const Reason = reasonInText(Message);
  const refusal = { Kind: "service", Name: "shop_dns", Message, Reason, IsDenied: true };
  const { remarks } = withoutRefusedLabels(project, convertProject(project).spec, [refusal]);
  expect(remarks).toMatchObject([{ verdict: "lost", isDenied: true }]);
});
