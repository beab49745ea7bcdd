import { expect, test } from "vitest";
import { lacksConfig, lacksLayers } from "./partial-images.ts";

const [HERE, ABSENT] = [true, false].map((Available) => ({ Kind: "image", Available }));
const ATTESTATION = { Kind: "attestation", Available: true };

test.each([
  ["of the classic store", { Os: "linux" }, false, false],
  ["with one of its platforms", { Os: "linux", Manifests: [ABSENT, HERE] }, false, false],
  ["without a layer", { Os: "linux", Manifests: [ABSENT, ATTESTATION] }, true, false],
  ["without a layer, before Docker 29.1.2", { Os: "" }, true, true],
])("an image %s", (_, image, layers, config) => {
  expect([lacksLayers(image), lacksConfig(image)]).toEqual([layers, config]);
});
