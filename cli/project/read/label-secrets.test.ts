import { expect, test } from "vitest";
import { labelsOf } from "../../../manager/api/feature.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { withLabelSecrets, withoutBuildSecrets } from "./label-secrets.ts";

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

test("drops a build's secret, unless a task, a step or a label needs it too", () => {
  const keys = ["npm", "task", "step", "site"];
  const web = {
    build: { secrets: keys.map((source) => ({ source })) },
    secrets: [{ source: "task" }],
    pre_start: [{ secrets: [{ source: "step" }] }],
    labels: { "skep.http.tls": "secret:shop_site" },
  };
  const secrets = Object.fromEntries(keys.map((key) => [key, { name: `shop_${key}` }]));
  const project = withoutBuildSecrets({ name: "shop", services: { web }, secrets });
  expect(Object.keys(project.secrets)).toEqual(["task", "step", "site"]);
});
