/** Faults within the application, which its health check does not see. */
import type { Host } from "../../../lib/hosts.ts";
import type { Kind, Kinds } from "./kind.ts";
import { WEB } from "./shop.ts";

const PAGES = "index.html large/index.html cgi-bin/read cgi-bin/write";
/** The server runs this script for a folder without a page. */
const FALLBACK = "cgi-bin/index.cgi";

async function inReplicas(hosts: readonly Host[], script: string): Promise<void> {
  for (const host of hosts) {
    const ids = await host.engine("ps", "-q", "-f", `name=${WEB}.`);
    for (const id of ids.split("\n").filter(Boolean))
      await host.engine("exec", "-w", "/tmp/www", id, "sh", "-ec", script);
  }
}

/** Every replica answers each of the observer's requests with this command. */
const answeringWith = (command: string): Kind => ({
  hits: "all",
  isConfirmed: true,
  async cause({ hosts }) {
    await inReplicas(
      hosts.nodes,
      `for page in ${PAGES}; do mv $page $page.off; done
      for script in ${FALLBACK} cgi-bin/read cgi-bin/write; do
        printf '%s\\n' '#!/bin/sh' '${command}' >$script; chmod +x $script
      done`,
    );
    const repair = `for page in ${PAGES}; do mv $page.off $page; done; rm ${FALLBACK}`;
    return () => inReplicas(hosts.nodes, repair);
  },
});

export const APPLICATIONS: Kinds = {
  "failing-application": answeringWith('printf "Status: 500 Error\\r\\n\\r\\n"'),
  "hanging-application": answeringWith("exec sleep 20"),
};
