/** Only the CLI's commands for a cluster run on other systems. */

/**
 * Returns why a program cannot run here, or undefined on Linux, which includes WSL.
 * @param platform as Node.js names it
 */
export function whyNeedsLinux(platform: string): string | undefined {
  if (platform === "linux") return undefined;
  const system = platform === "darwin" ? "macOS" : platform;
  return `needs Linux, and this is ${system}. To run a cluster on Linux servers from here, use \`skep setup USER@HOST\``;
}
