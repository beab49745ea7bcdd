import { expect, test } from "vitest";
import { labelsOf } from "../../../manager/api/feature.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { withLabelSecrets } from "./label-secrets.ts";

test("keeps the secrets that labels name, however they are spelled, and no others", () => {
  const labels = { "skep.http.tls": "Secret: site", "skep.backup.password": "shop_word" };
  const project = { name: "shop", services: { web: { deploy: { labels } } } };
  const secrets = { site: { name: "shop_site" }, word: { name: "shop_word" }, spare: {} };
  const { secrets: kept = {} } = withLabelSecrets(project, { ...project, secrets });
  expect(Object.keys(kept)).toEqual(["site", "word"]);
});

test("keeps the secret of every label that takes a secret's name", () => {
  const names = labelsOf(FEATURES)
    .filter(({ expected }) => expected === "the name of a secret")
    .map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(["skep.scale.redis.secret", "skep.backup.ca"]));
  for (const name of names) {
    const project = { name: "shop", services: { web: { deploy: { labels: { [name]: "word" } } } } };
    const { secrets = {} } = withLabelSecrets(project, { ...project, secrets: { word: {} } });
    expect(Object.keys(secrets), name).toEqual(["word"]);
  }
});
