// Bundles each program with all that it needs into one script in dist/bundles/, and compiles it.
// dist/agent/main.js and the like only start their bundle: see shared/node/code-cache.ts.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, relative } from "node:path";
import { build } from "esbuild";
import { writeLicences, writePackageList } from "./deploy/package/licences.mjs";
import { prune } from "./deploy/package/prune.mjs";

const PROGRAMS = [
  "agent/**/main.ts",
  "manager/**/main.ts",
  "manager/**/*-main.ts",
  "cli/skep.ts",
  "cli/daily.ts",
];
/** These may be started without cli/bin/start.js, so they check the version of Node.js too. */
const COMMANDS = {
  "agent/main.ts": "skepd",
  "manager/main.ts": "skepd",
  "cli/skep.ts": "skep",
  "cli/daily.ts": "skep",
};
const CODE_CACHE = "dist/code-cache.js";
/** Few nodes use these packages. Each gets a file of its own, which is read at its first use. */
const LIBRARIES = ["acme-client", "ioredis", "jose", "yaml"];
const common = { bundle: true, platform: "node", target: "node26", logLevel: "warning" };

/**
 * A script cannot import, so Node's own modules come through `require`. esbuild gives each importer
 * of a CommonJS module a copy with a getter for every export, which adds up to megabytes. So all
 * importers share one ES module, which makes the only copies.
 */
const requireBuiltins = {
  name: "require-builtins",
  setup(bundler) {
    bundler.onResolve({ filter: /^[a-z]/ }, ({ path, kind, namespace }) => {
      if (!isBuiltin(path) || kind === "require-call") return undefined;
      return { path, namespace: namespace === "builtin" ? "required" : "builtin" };
    });
    bundler.onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({
      contents: `export * from "${path}"; import all from "${path}"; export default all;`,
    }));
    bundler.onLoad({ filter: /./, namespace: "required" }, ({ path }) => ({
      contents: `module.exports = require("${path}");`,
    }));
  },
};

/** Even code that never runs takes memory: three times its size, as text and as bytecode. */
const requireLibraries = {
  name: "require-libraries",
  setup(bundler) {
    bundler.onResolve({ filter: new RegExp(`^(${LIBRARIES.join("|")})$`) }, ({ path, importer }) =>
      // A command of the CLI ends soon, and starts faster from bytecode.
      relative(".", importer).startsWith("cli/") ? undefined : { path, namespace: "library" },
    );
    bundler.onLoad({ filter: /./, namespace: "library" }, ({ path }) => ({
      contents: `const { packageFile } = require("./shared/node/package-file.ts");
        module.exports = require(packageFile("dist/libraries/${path}.js"));`,
      resolveDir: ".",
    }));
  },
};

const { metafile, outputFiles } = await build({
  ...common,
  entryPoints: PROGRAMS,
  outdir: "dist/bundles",
  outbase: ".",
  entryNames: "[dir]/[name]-[hash]",
  // Only this format has top-level await. The function around it makes it a script.
  format: "esm",
  banner: { js: '(async function (require, $url) { "use strict";' },
  footer: { js: "})" },
  define: { "import.meta.url": "$url" },
  plugins: [requireBuiltins, requireLibraries],
  alias: {
    "raft-ts": "./shared/raft-ts/src/index.ts",
    // Its main file hides its imports from a bundler.
    "jsonc-parser": "jsonc-parser/lib/esm/main.js",
  },
  // Optional parts of ws, in C++, and what grpc-js loads only for services that Skep does not offer.
  external: ["bufferutil", "utf-8-validate", "@grpc/proto-loader"],
  // Each thread keeps its program's text in memory.
  minifyWhitespace: true,
  lineLimit: 200,
  // See shared/node/source-stack.ts.
  sourcemap: "linked",
  sourcesContent: false,
  metafile: true,
  write: false,
});
await build({ ...common, entryPoints: ["shared/node/code-cache.ts"], outfile: CODE_CACHE });
const libraries = await build({
  ...common,
  entryPoints: Object.fromEntries(LIBRARIES.map((name) => [name, name])),
  outdir: "dist/libraries",
  minifyWhitespace: true,
  lineLimit: 200,
  metafile: true,
  write: false,
});
const inputs = { ...metafile.inputs, ...libraries.metafile.inputs };
writeLicences({ inputs }, "dist/licences.txt");
writePackageList({ inputs }, "dist/bundled/programs.json");
const built = new Set([CODE_CACHE]);

/** Leaves an equal file alone, because a program may be starting from it. */
function write(file, text) {
  built.add(file);
  mkdirSync(dirname(file), { recursive: true });
  if (!existsSync(file) || readFileSync(file, "utf8") !== text) writeFileSync(file, text);
}

/**
 * V8 keeps a text with one character beyond Latin-1 in two bytes a character, which is megabytes
 * for each thread. esbuild escapes such characters in strings, but not in regular expressions.
 */
function inAscii(file, text) {
  if (/String\.raw`[^`]*[\u0080-\uffff]/.test(text)) {
    throw new Error(`${file}: a String.raw template must be in ASCII`);
  }
  const escaped = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replace(/[\u0080-\uffff]/g, escaped);
}

for (const { path, text } of outputFiles) {
  const file = relative(".", path);
  write(file, file.endsWith(".js") ? inAscii(file, text) : text);
}
for (const { path, text } of libraries.outputFiles) write(relative(".", path), text);

// So that no thread has to start Node's loader for ES modules.
write("dist/package.json", '{ "type": "commonjs" }\n');
// As CommonJS, the declarations of the services would gain a default export in the next type check.
write("dist/proto/package.json", '{ "type": "module" }\n');
for (const [bundle, { entryPoint }] of Object.entries(metafile.outputs)) {
  if (entryPoint === undefined) continue;
  const starter = join("dist", entryPoint.replace(/\.ts$/, ".js"));
  const to = (file) => JSON.stringify(relative(dirname(starter), file));
  const command = COMMANDS[entryPoint];
  const check = command ? `require(${to("cli/bin/check-node.js")})("${command}");\n` : "";
  const run = `require(${to(CODE_CACHE)}).runBundle(require.resolve(${to(bundle)}));\n`;
  write(starter, check + run);
}

prune("dist", built);

const { writeCaches } = await import(`./${CODE_CACHE}`);
await writeCaches("dist/bundles");
