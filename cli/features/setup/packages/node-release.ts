/** The release of Node.js that the packages bring. deploy/package/README.md says how to renew it. */
import type { Architecture } from "./layout.ts";

export interface NodeRelease {
  readonly version: string;
  /** Of the `.tar.gz` for Linux. */
  readonly sha256: Readonly<Record<Architecture, string>>;
}

/**
 * From the section SHASUMS of the post "Node.js 24.22.3 (LTS)" of 2026-11-11:
 * apps/site/pages/en/blog/release/v24.22.3.md in the repository nodejs/nodejs.org.
 */
export const NODE_RELEASE: NodeRelease = {
  version: "24.22.3",
  sha256: {
    amd64: "061ec3e3062115705b56b51fa9cc330ab50d34b6969387d4e4b1a50c6809acc2",
    arm64: "261af2af250dfd7e9f25cf151d1b2713a0adf8f10a9ad116c4947f68627affe8",
  },
};

/** The name of the archive without its ending, and of the one folder in it. */
export function buildName({ version }: NodeRelease, architecture: Architecture): string {
  return `node-v${version}-linux-${architecture === "amd64" ? "x64" : architecture}`;
}
