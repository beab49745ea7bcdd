// xterm.js writes style elements and attributes, which the page's Content-Security-Policy refuses.
// This plugin patches xterm.js to use the CSSOM instead, which the policy allows. See
// views/console/adopted-style-client.ts.
import { readFile } from "node:fs/promises";

const CHANGES = [
  { from: /createElement\("style"\)/g, to: 'createElement("adopted-style")', count: 3 },
  {
    from: /(\w+)\.setAttribute\("style",`\$\{\1\.getAttribute\("style"\)\|\|""\}\$\{(\w+)\};`\)/g,
    to: '$1.style.cssText+=$2+";"',
    count: 1,
  },
];

export const terminalStyles = {
  name: "terminal-styles",
  setup({ onLoad }) {
    onLoad({ filter: /@xterm\/xterm\/lib\/xterm\.mjs$/ }, async ({ path }) => {
      let contents = await readFile(path, "utf8");
      for (const { from, to, count } of CHANGES) {
        const found = contents.match(from)?.length ?? 0;
        // If the count differs, xterm.js has changed. Check how the new version writes styles.
        if (found !== count) throw new Error(`${path}: ${from}: ${found} times, not ${count}`);
        contents = contents.replaceAll(from, to);
      }
      return { contents, loader: "js" };
    });
  },
};
