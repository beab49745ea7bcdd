// Bundles the web page into dist/web. The terminal and the charts are loaded when
// somebody opens them.
import { cp, readFile, rm } from "node:fs/promises";
import { basename } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { writeLicences } from "../deploy/package/licences.mjs";
import { terminalStyles } from "./terminal-styles.mjs";

const here = new URL(".", import.meta.url).pathname;
const outdir = new URL("../dist/web/", import.meta.url).pathname;
/** Limits the gzipped size of the files that a browser loads before it shows the overview or the map. */
const MOST_FIRST_BYTES = 60_000;

await rm(outdir, { recursive: true, force: true });
const { metafile } = await build({
  entryPoints: {
    page: `${here}main.tsx`,
    style: `${here}style.css`,
    terminal: "@xterm/xterm/css/xterm.css",
  },
  plugins: [terminalStyles],
  outdir,
  bundle: true,
  splitting: true,
  format: "esm",
  target: "es2022",
  minify: true,
  sourcemap: "linked",
  legalComments: "linked",
  jsx: "automatic",
  jsxImportSource: "preact",
  metafile: true,
  logLevel: "warning",
});
writeLicences(metafile, `${outdir}licences.txt`);
for (const file of ["index.html", "icon.svg"]) await cp(`${here}${file}`, `${outdir}${file}`);

const first = new Set(["index.html", "icon.svg"]);
addWithImports(Object.keys(metafile.outputs).find((file) => file.endsWith("/page.js")));
addWithImports(Object.keys(metafile.outputs).find((file) => file.endsWith("/style.css")));
const sizes = await Promise.all(
  [...first].map(async (file) => [file, gzipSync(await readFile(outdir + file)).length]),
);
const total = sizes.reduce((sum, [, size]) => sum + size, 0);
if (total > MOST_FIRST_BYTES) {
  const list = sizes.map(([file, size]) => `  ${file}: ${size}`).join("\n");
  throw new Error(
    `the page's first load is ${total} bytes compressed, expected at most ${MOST_FIRST_BYTES}. ` +
      `Import what only one view needs in that view:\n${list}`,
  );
}

/** Adds a file and its static imports to `first`. It skips files that `import()` loads later. */
function addWithImports(file) {
  if (first.has(basename(file))) return;
  first.add(basename(file));
  for (const { path, kind } of metafile.outputs[file].imports) {
    if (kind === "import-statement") addWithImports(path);
  }
}
