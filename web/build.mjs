// Bundles the web page into dist/web. The terminal and the charts are loaded when
// somebody opens them.
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { basename } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { writeLicences, writePackageList } from "../deploy/package/licences.mjs";
import { terminalStyles } from "./terminal-styles.mjs";

const here = new URL(".", import.meta.url).pathname;
const outdir = new URL("../dist/web/", import.meta.url).pathname;
/** Limits the gzipped size of the files that a browser loads before it shows the overview or the map. */
const MOST_FIRST_BYTES = 60_000;
const LICENCES = "licences.txt";

const { metafile, outputFiles } = await build({
  entryPoints: {
    page: `${here}main.tsx`,
    style: `${here}style.css`,
    later: `${here}later.css`,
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
  write: false,
});
const built = new Map(outputFiles.map(({ path, contents }) => [basename(path), contents]));
for (const file of ["index.html", "icon.svg"]) built.set(file, await readFile(here + file));

// Equal files stay as they are, because a browser may be loading the page from this folder.
await mkdir(outdir, { recursive: true });
const old = await readdir(outdir);
for (const [file, contents] of built) {
  const isEqual = old.includes(file) && (await readFile(outdir + file)).equals(contents);
  if (!isEqual) await writeFile(outdir + file, contents);
}
writeLicences(metafile, outdir + LICENCES);
writePackageList(metafile, `${outdir}../bundled/page.json`);
for (const file of old.filter((one) => !built.has(one) && one !== LICENCES)) {
  await rm(outdir + file, { recursive: true });
}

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
