/**
 * Splits the integration tests into two halves that can run at the same time: `--shard=1/2` are the
 * files whose hosts have networks of their own, `--shard=2/2` those that use this machine's.
 * A file of the first kind may run in either half.
 */
import { readFileSync } from "node:fs";
import { BaseSequencer, type TestSpecification } from "vitest/node";

const OWN_NETWORKS = /from "\.\.\/.*lib\/hosts\b/;
/** These files join the second half, so that both halves take about as long. */
const BALANCING = ["/test/e2e/scenarios.test.ts", "/test/e2e/short-lives.test.ts"];

export class NetworkShards extends BaseSequencer {
  override async shard(files: TestSpecification[]): Promise<TestSpecification[]> {
    const first = this.ctx.config.shard?.index === 1;
    const isInFirst = ({ moduleId }: TestSpecification): boolean =>
      !BALANCING.some((path) => moduleId.endsWith(path)) &&
      hasOwnNetworks(readFileSync(moduleId, "utf8"));
    return files.filter((file) => isInFirst(file) === first);
  }
}

export function hasOwnNetworks(source: string): boolean {
  return OWN_NETWORKS.test(source);
}
