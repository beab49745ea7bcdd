/** Words a signal that Skep did not send. */
export function explainKill(program: string, signal: string): string {
  const cause =
    signal === "SIGKILL"
      ? `The kernel does that when memory runs out: look for ${program} in \`journalctl -k\` on the node, and free some memory there`
      : "Look in the node's journal for what sent it";
  return `${program} was killed with ${signal}. ${cause}, then try again`;
}
