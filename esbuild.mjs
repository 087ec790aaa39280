// Makes the bundles in dist/: client (runs in VS Code's extension host), server (the language server), commands (the
// command line), cli (its launcher), complete (its launcher for kubectl's completion) and githubComment (for the GitHub
// Action).
// The Action builds with `npm ci --omit=dev`, so esbuild is no devDependency.
// `--dev` keeps names and adds source maps, `--watch` does that again at each change. Without them, dist/ also gets
// bundles.json (which files went into which bundle, read by test/package.test.ts) and ThirdPartyNotices.txt.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import process from "node:process";
import { build, context } from "esbuild";

const root = import.meta.dirname;
const dist = path.join(root, "dist");
const watch = process.argv.includes("--watch");
const dev = watch || process.argv.includes("--dev");

const entries = {
  client: "client/extension.ts",
  server: "server/editor/lsp/main.ts",
  commands: "server/cli/main.ts",
  cli: "server/cli/launcher.ts",
  complete: "server/cli/completion/launcher.ts",
  githubComment: "scripts/githubComment.ts",
};

/** V8 reads a large table several times faster from a JSON string than from an object literal. */
const jsonAsText = {
  name: "json-as-text",
  setup(setup) {
    setup.onLoad({ filter: /schema[\\/]\w+\.json$/ }, (file) => {
      const compact = JSON.stringify(JSON.parse(readFileSync(file.path, "utf8")));
      return { contents: `export default JSON.parse(${JSON.stringify(compact)});`, loader: "js" };
    });
  },
};

function optionsOf([name, entry]) {
  return {
    absWorkingDir: root,
    entryPoints: [entry],
    outfile: path.join(dist, `${name}.cjs`),
    bundle: true,
    platform: "node",
    format: "cjs",
    // The extension runs on the Node.js of VS Code, and shares its code with the command line.
    target: "node22",
    // `import()` becomes `require`, because the standalone executable cannot run it. Each module that it reaches is
    // wrapped in a function and parsed twice, so it pays only for a small part that is slow to load, such as TLS.
    supported: { "dynamic-import": false },
    // ES modules before UMD: UMD's `require` by parameter cannot be bundled.
    mainFields: ["module", "main"],
    // Only the printer of `yaml` is used, and its ES module build can be tree-shaken.
    alias: { yaml: "./node_modules/yaml/browser/dist", "yaml/util": "./node_modules/yaml/browser/dist/util.js" },
    external: ["vscode"],
    define: { "import.meta.dirname": "__dirname" },
    minify: !dev,
    sourcemap: dev ? "linked" : false,
    legalComments: "none",
    banner: name === "cli" || name === "complete" ? { js: "#!/usr/bin/env node" } : {},
    plugins: [jsonAsText],
    metafile: true,
    logLevel: "warning",
  };
}

/** Leaves an unchanged file alone, since another test suite may be reading it. */
function writeIfChanged(file, text) {
  if (existsSync(file) && readFileSync(file, "utf8") === text) return;
  writeFileSync(file, text, { mode: text.startsWith("#!") ? 0o777 : 0o666 });
}

async function bundle(entry) {
  const { metafile, outputFiles } = await build({ ...optionsOf(entry), write: false });
  for (const output of outputFiles) writeIfChanged(output.path, output.text);
  return [entry[0], Object.keys(metafile.inputs).sort()];
}

let building = 0;
/**
 * Prints when the first bundle begins and when the last is done. The `watch` task of .vscode/tasks.json waits for these
 * lines.
 */
const progress = {
  name: "progress",
  setup(setup) {
    setup.onStart(() => {
      if (building++ === 0) console.log("building");
    });
    setup.onEnd(() => {
      if (--building === 0) console.log("built");
    });
  },
};

async function bundleAtEachChange(entry) {
  const options = optionsOf(entry);
  const bundling = await context({ ...options, plugins: [jsonAsText, progress] });
  await bundling.watch();
}

/** The folders of all packages in the bundles. */
function packagesOf(inputs) {
  const folders = inputs
    .map((input) => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0])
    .filter((folder) => folder !== undefined);
  return [...new Set(folders)].sort();
}

function noticeOf(folder) {
  const { name, version, license } = JSON.parse(readFileSync(path.join(root, folder, "package.json"), "utf8"));
  const texts = readdirSync(path.join(root, folder))
    .filter((file) => /^(licen[cs]e|notice|copying|thirdpartynotices)/i.test(file))
    .map((file) => readFileSync(path.join(root, folder, file), "utf8").trim());
  return [`${name} ${version} (${license})`, ...texts].join("\n\n");
}

mkdirSync(dist, { recursive: true });
if (watch) await Promise.all(Object.entries(entries).map(bundleAtEachChange));
else await bundleAll();

async function bundleAll() {
  const bundles = Object.fromEntries(await Promise.all(Object.entries(entries).map(bundle)));
  writeIfChanged(path.join(dist, "bundles.json"), `${JSON.stringify(bundles, null, 2)}\n`);
  const notices = packagesOf(Object.values(bundles).flat()).map(noticeOf);
  writeIfChanged(
    path.join(dist, "ThirdPartyNotices.txt"),
    `This software contains the packages below.\n\n${notices.join(`\n\n${"-".repeat(80)}\n\n`)}\n`,
  );
}
