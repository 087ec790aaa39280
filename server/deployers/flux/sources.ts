/** Resolves the `sourceRef` of a Flux Kustomization or chart to a folder. */
import path from "node:path";
import { listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Repository } from "../../files/declarations.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { refuseAt } from "../../render/refusals.ts";
import type { SourceFolder, UnitWorkspace } from "../discovery.ts";
import { fieldAt } from "../locatedFields.ts";
import { mayBeOwnRepository, openGitFolder } from "../sourceFolders.ts";

export function mentionsFlux(text: string): boolean {
  return /apiVersion["']?:[ \t]?["']?(?:kustomize|source|helm)\.(?:toolkit|extensions)\.fluxcd\.io\//.test(text);
}

/** The folder of this repository that a path in a source means, going by the objects as they are written. */
export async function findLocalFolder(reference: Value | undefined, named: string, repository: Repository): Promise<string | undefined> {
  const [kind = "GitRepository", name = ""] = [stringAt(reference, "kind"), stringAt(reference, "name")];
  if (kind === "HelmRepository") return undefined;
  if (kind === "GitRepository") {
    const url = stringAt(repository.findObjects(kind, name)[0], "spec", "url");
    return mayBeOwnRepository(url, ownUrls(repository)) ? repository.resolve(named) : undefined;
  }
  const copied = kind === "ExternalArtifact" ? findCopiedPath(named, name, repository) : undefined;
  if (copied !== undefined) return repository.resolve(copied);
  // An image or bucket is built from some repository. Only a path that names a folder here suggests that it is this one.
  const folder = path.posix.join("/", named) === "/" ? undefined : await repository.resolve(named);
  return folder !== undefined && (await repository.exists(folder)) ? folder : undefined;
}

export function findSource(
  reference: LocatedValue | undefined,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<LocatedValue | undefined> {
  const field = (name: string): string | undefined => stringAt(reference?.value, name);
  return workspace.findObject(field("kind") ?? "", field("name") ?? "", field("namespace") ?? namespace);
}

/** `settings` holds the `sourceRef`, and the path at `pathKey`. */
export async function openSourceFolder(
  settings: LocatedValue,
  pathKey: string,
  source: LocatedValue | undefined,
  workspace: UnitWorkspace,
): Promise<SourceFolder> {
  const { repository } = workspace;
  const [reference, named] = [valueAt(settings.value, "sourceRef"), stringAt(settings.value, pathKey) ?? ""];
  const at = fieldAt(settings, pathKey) ?? settings;
  const kind = stringAt(reference, "kind") ?? "GitRepository";
  if (kind !== "GitRepository") {
    const folder = await findLocalFolder(reference, named, repository);
    if (folder !== undefined) return { folder, top: repository.top };
    refuseAt(
      at,
      `its files come from the ${kind} ${stringAt(reference, "name")}, which is not fetched`,
      "Check the repository that they are built from",
      "remote",
    );
  }
  const spec = valueAt(source?.value, "spec");
  const url = stringAt(spec, "url");
  const selector = ["commit", "name", "semver", "tag", "branch"].find((name) => stringAt(spec, "ref", name));
  if (selector === "semver" && !mayBeOwnRepository(url, ownUrls(repository)))
    refuseAt(at, "its GitRepository selects a tag by a semver range", "Pin ref.tag, or check that repository itself", "remote");
  const overlaps = (include: Value): boolean => {
    const target = stringAt(include, "toPath") ?? stringAt(include, "repository", "name") ?? "";
    const [a = "", b = ""] = [target, named].map((one) => path.posix.join("/", one, "/"));
    return a.startsWith(b) || b.startsWith(a);
  };
  if (listAt(spec, "include").some(overlaps))
    refuseAt(at, "its GitRepository includes another repository there", "Check the included repository itself", "remote");
  const ref = selector === undefined ? "master" : stringAt(spec, "ref", selector);
  return openGitFolder({ url, ref, path: named }, ownUrls(repository), at, workspace);
}

/** `flux bootstrap` writes the repository's own address into the GitRepository flux-system. */
function ownUrls({ remotes, findObjects }: Repository): readonly string[] {
  return [...remotes, ...findObjects("GitRepository", "flux-system").flatMap((source) => stringAt(source, "spec", "url") ?? [])];
}

/** The path in the repository that an ArtifactGenerator copies to a path in its artifact. */
function findCopiedPath(named: string, artifactName: string, repository: Repository): string | undefined {
  const artifacts = repository.findObjects("ArtifactGenerator").flatMap((generator) => listAt(generator, "spec", "artifacts"));
  const artifact = artifacts.find((one) => stringAt(one, "name") === artifactName);
  for (const copy of listAt(artifact, "copy")) {
    const [from = "", to = ""] = ["from", "to"].map((key) => path.posix.join("/", (stringAt(copy, key) ?? "").replace(/^@[^/]*/, "")));
    const rest = path.posix.relative(to, path.posix.join("/", named));
    if (from.endsWith("/**") && !rest.startsWith("..")) return path.posix.join(from.slice(0, -2), rest);
  }
  return undefined;
}
