import { expect, test } from "vitest";
import { node } from "../../../test/lib/objects.ts";
import { checkIngressLabel, ingressAccessOf, whyIngressIsOpen } from "./ingress-access.ts";

const labelled = (value) => ({ Labels: { "skep.ingress": value } });
const SITE = { TaskTemplate: { ContainerSpec: { Image: "app" } } };
const ON_WEB = { TaskTemplate: { Placement: { Constraints: ["node.labels.web==on"] } } };

function older(options) {
  const one = node("old", options);
  return { ...one, description: { ...one.description, skepVersion: "0.3.0" } };
}

test("the ingress network is closed unless the cluster's label says open", () => {
  const specs = [undefined, {}, labelled("closed"), labelled("yes"), labelled("open")];
  expect(specs.map(ingressAccessOf)).toEqual(["closed", "closed", "closed", "closed", "open"]);
});

test("a new value that means nothing is refused, and a stored one is not", () => {
  expect(() => checkIngressLabel(labelled("yes"), {})).toThrow(
    'Labels.skep.ingress: "yes": expected closed or open',
  );
  expect(() => checkIngressLabel(labelled("yes"), labelled("yes"))).not.toThrow();
  expect(() => checkIngressLabel(labelled("open"), {})).not.toThrow();
});

test.each([
  ["upgraded nodes", [node("a")], SITE],
  ["an older node that is drained", [older({ availability: "drain" })], SITE],
  ["an older node that a constraint excludes", [older()], ON_WEB],
])("a site is closed with %s", (_name, nodes, spec) => {
  expect(whyIngressIsOpen({}, nodes, spec)).toBeUndefined();
});

test.each([
  ["could get a task", older(), SITE],
  ["is paused, and keeps its tasks", older({ availability: "pause" }), SITE],
  ["is an edge", older({ labels: { "skep.edge": "on" } }), ON_WEB],
])("a site is open beside an older node that %s", (_name, old, spec) => {
  expect(whyIngressIsOpen({}, [node("a"), old], spec)).toBe(
    "the ingress network is open on the node host-old, which runs Skep 0.3.0 (level 3): upgrade it to Skep 0.4.0 or later",
  );
});

test("a site is open by the setting, and if its tasks are processes", () => {
  expect(whyIngressIsOpen(labelled("open"), [], SITE)).toContain(
    "skep settings set network-ingress closed",
  );
  const process = { TaskTemplate: { ContainerSpec: { Image: "host" } } };
  expect(whyIngressIsOpen({}, [], process)).toContain("its tasks are processes");
});
