/** Starts the page. */
import { render } from "preact";
import { followAddress } from "./address-client.ts";
import { followSession } from "./api-client.ts";
import { App } from "./app.tsx";
import { followKeys } from "./keyboard-client.ts";
import { followCluster } from "./live-client.ts";
import { followTimeline } from "./views/timeline/timeline-client.ts";
import { followVisitor } from "./visitor-client.ts";

const root = document.getElementById("page");
await followSession();
followAddress();
followKeys();
followVisitor();
followCluster();
followTimeline();
root?.replaceChildren();
if (root !== null) render(<App />, root);
