/**
 * Matches images to nodes. The kernel and Go name two architectures differently; constraints use
 * the kernel's names.
 */
export interface Platform {
  readonly Architecture?: string;
  readonly OS?: string;
}

const GO_NAMES: Readonly<Record<string, string>> = { x86_64: "amd64", aarch64: "arm64" };

export function normalizeArchitecture(architecture: string): string {
  const folded = architecture.toLowerCase();
  return GO_NAMES[folded] ?? folded;
}

/** No platforms, or an empty field, fit any node. */
export function platformFits(
  platforms: readonly Platform[],
  node: { readonly os: string; readonly architecture: string } | undefined,
): boolean {
  if (platforms.length === 0) return true;
  if (node === undefined) return false;
  const architecture = normalizeArchitecture(node.architecture);
  return platforms.some(
    (platform) =>
      (!platform.Architecture || normalizeArchitecture(platform.Architecture) === architecture) &&
      (!platform.OS || platform.OS.toLowerCase() === node.os.toLowerCase()),
  );
}
