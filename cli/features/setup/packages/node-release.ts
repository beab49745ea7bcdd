/** The release of Node.js that the packages bring. deploy/package/README.md says how to renew it. */
import type { Architecture } from "./layout.ts";

export interface NodeRelease {
  readonly version: string;
  /** Of the `.tar.gz` for Linux. */
  readonly sha256: Readonly<Record<Architecture, string>>;
}

/** Earlier releases have a critical hole in JSON.parse, and the login port parses strangers' tokens. */
export const OLDEST_NODE = "26.15.1";

/**
 * From the section SHASUMS of the post "Node.js 26.15.1 (LTS)" of 2026-12-17:
 * apps/site/pages/en/blog/release/v26.15.1.md in the repository nodejs/nodejs.org.
 */
export const NODE_RELEASE: NodeRelease = {
  version: "26.15.1",
  sha256: {
    amd64: "1866b4e5a0116e006cdffd40c32980429760613406df18fa5e8900efd0a662cd",
    arm64: "445cbe20f8dd106dabd470c81bcb0f7758684dac81dc2b68dffcb8af6de927b5",
  },
};

/** The name of the archive without its ending, and of the one folder in it. */
export function buildName({ version }: NodeRelease, architecture: Architecture): string {
  return `node-v${version}-linux-${architecture === "amd64" ? "x64" : architecture}`;
}
