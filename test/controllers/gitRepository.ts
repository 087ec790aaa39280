/**
 * Writes Git repositories as loose objects. That starts no process, and the same history has the same hashes
 * everywhere.
 */
import { createHash } from "node:crypto";
import { deflateSync } from "node:zlib";
import type { Files, GitRepository } from "./model.ts";

type Store = Record<string, Buffer | string>;

function storeObject(store: Store, type: string, content: Buffer): string {
  const data = Buffer.concat([Buffer.from(`${type} ${content.length}\0`), content]);
  const hash = createHash("sha1").update(data).digest("hex");
  store[`objects/${hash.slice(0, 2)}/${hash.slice(2)}`] ??= deflateSync(data);
  return hash;
}

function storeTree(store: Store, entries: readonly (readonly [path: string, mode: string, hash: string])[]): string {
  const names = new Set(entries.map(([path]) => path.replace(/\/.*/, "/")));
  const lines = [...names].sort().map((name) => {
    const below = entries.flatMap(([path, ...rest]) =>
      path.startsWith(name) ? [[path.slice(name.length), ...rest] as const] : [],
    );
    const [, mode, hash] = entries.find(([path]) => path === name) ?? [name, "40000", storeTree(store, below)];
    return Buffer.concat([Buffer.from(`${mode} ${name.replace("/", "")}\0`), Buffer.from(hash, "hex")]);
  });
  return storeObject(store, "tree", Buffer.concat(lines));
}

function storeCommit(store: Store, files: Files, parent?: string, submodules: Files = {}): string {
  const tree = storeTree(store, [
    ...Object.entries(files).map(
      ([path, text]) => [path, "100644", storeObject(store, "blob", Buffer.from(text))] as const,
    ),
    ...Object.entries(submodules).map(([path, hash]) => [path, "160000", hash] as const),
  ]);
  const person = "Test <test@example.test> 1767225600 +0000";
  const lines = [
    `tree ${tree}`,
    ...(parent ? [`parent ${parent}`] : []),
    `author ${person}`,
    `committer ${person}`,
    "",
    "Update",
    "",
  ];
  return storeObject(store, "commit", Buffer.from(lines.join("\n")));
}

/** The hash of a commit that has no parent, as each tagged one. */
export function hashCommit(files: Files): string {
  return storeCommit({}, files);
}

/** The content of a Git directory whose branch main has `files`. In a clone, that last commit is not pushed yet. */
export function printGitDirectory(
  { url, tags = {}, parent, submodules }: GitRepository,
  files: Files,
  role: "bare" | "clone",
): Store {
  const store: Store = { HEAD: "ref: refs/heads/main\n", config: `[core]\n\tbare = ${role === "bare"}\n` };
  for (const [tag, tagged] of Object.entries(tags)) store[`refs/tags/${tag}`] = `${storeCommit(store, tagged)}\n`;
  const parentHash = parent && storeCommit(store, parent, undefined, submodules);
  store["refs/heads/main"] = `${storeCommit(store, files, parentHash, submodules)}\n`;
  if (role === "bare" || url === undefined) return store;
  return {
    ...store,
    config: `${store.config}[remote "origin"]\n\turl = ${url}\n\tfetch = +refs/heads/*:refs/remotes/origin/*\n`,
    "refs/remotes/origin/main": parentHash ? `${parentHash}\n` : store["refs/heads/main"],
    "refs/remotes/origin/HEAD": "ref: refs/remotes/origin/main\n",
  };
}
