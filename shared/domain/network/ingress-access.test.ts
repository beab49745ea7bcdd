import { expect, test } from "vitest";
import { checkIngressLabel, ingressAccessOf, whyIngressIsOpen } from "./ingress-access.ts";

const labelled = (value) => ({ Labels: { "skep.ingress": value } });
const SITE = { TaskTemplate: { ContainerSpec: { Image: "app" } } };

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

test("a site is closed by default", () => {
  expect(whyIngressIsOpen({}, SITE)).toBeUndefined();
});

test("a site is open by the setting, and if its tasks are processes", () => {
  expect(whyIngressIsOpen(labelled("open"), SITE)).toContain(
    "skep settings set network-ingress closed",
  );
  const process = { TaskTemplate: { ContainerSpec: { Image: "host" } } };
  expect(whyIngressIsOpen({}, process)).toContain("its tasks are processes");
});
