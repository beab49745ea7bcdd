import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { judgeFacts } from "../../api/project-rules.ts";
import { convertProject } from "../../project/testing.ts";
import { staleFileFacts } from "./stale-files-driver.ts";

test("the way to an edited secret is a deploy of the stack and the files that the restart has named", async () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-stale-"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const [file, envFile, key] = ["test.yaml", "test.env", "key"].map((name) => join(folder, name));
  const web = { image: "web", secrets: [{ source: "key" }] };
  const project = { name: "staging", services: { web }, secrets: { key: { file: key } } };
  writeFileSync(file, JSON.stringify(project));
  writeFileSync(envFile, "");
  writeFileSync(key, "edited");
  writeFileSync(join(folder, "docker"), `#!/bin/sh\ncat '${file}'`, { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}${delimiter}${process.env["PATH"]}`);
  const services = convertProject(project).spec.Services.map((Spec) => ({ Spec }));
  const Changes = [{ Kind: "secret", Name: "staging_key", ID: "new" }];
  const call = async (path: string) => (path.endsWith("/deploy") ? { Changes } : []);
  const api = () => ({ call, find: async () => undefined });
  const context = { api, signal: new AbortController().signal };
  const advice = async (choice) =>
    judgeFacts(await staleFileFacts(context, "restart", services, choice))[0].WayAhead;
  expect(await advice({ projectName: "staging", file: [file], envFile: [envFile] })).toContain(
    `\`skep up --project-name staging --file ${file} --env-file ${envFile}\` deploys`,
  );
  expect(await advice({ file: [file] })).toContain(`\`skep up --file ${file}\` deploys`);
});
