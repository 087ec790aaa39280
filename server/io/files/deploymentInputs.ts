/**
 * Decides whether a file that no known unit reads could be deployed all the same, by a script or from another
 * repository.
 */
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";

const inputNamePattern =
  /\.(?:ya?ml|json|tpl|gotmpl|jsonnet|libsonnet|cue|tgz)$|\.ya?ml\.(?:j2|jinja2?|tmpl|template)$|^Kustomization$/;
/** The folders of CI systems, editors, dependencies and documentation. */
const unrelatedFolderPattern =
  /^(?:\.(?:github|gitlab|gitea|forgejo|circleci|buildkite|woodpecker|vscode|devcontainer|idea)|node_modules|docs?|documentation)$/;
const documentationPattern =
  /(?:^|\/)(?:(?:README|CHANGELOG|LICENSE|OWNERS)(?:\.(?:rst|adoc|txt|md\.gotmpl))?|(?:[A-Z_-]+|[Rr]eadme|docs?\/.+)\.md)$/;
/**
 * Matches the folders of unrelated tools, such as Ansible. A file in such a folder counts as deployment input only if
 * it is a manifest or a values file.
 */
const otherToolFolderPattern =
  /^(?:\.(?!helm|k8s|kube|deploy|argo|flux).*|ansible|playbooks|(?:group|host)_vars|talos|locales?|i18n|testdata|vendor)$/;
const toolNames = [
  ...["action", "azure-pipelines", "bitbucket-pipelines", "buildspec", "cloudbuild", "codecov", "crowdin", "ct", "cr"],
  ...["compose", "docker-compose", "galaxy", "lefthook", "mkdocs", "openapi", "swagger", "taskfile"],
  ...[
    "artifacthub-repo",
    "artifacthub-pkg",
    "buf",
    "goreleaser",
    "pnpm-lock",
    "pnpm-workspace",
    "pubspec",
    "renovate",
    "_config",
  ],
];
/** The top-level keys of pipelines, API descriptions, task runners and chart tests. */
const otherToolKeyPattern = /^(?:openapi|swagger|asyncapi|stages|site_name|suite|runs):|^- (?:hosts|import_playbook):/m;

/**
 * Whether a file could be deployment input, judging by its path alone. `name` is relative to the repository and uses
 * forward slashes.
 */
export function hasDeploymentInputName(name: string): boolean {
  const folders = name.split("/");
  return inputNamePattern.test(folders.pop() ?? "") && !folders.some((folder) => unrelatedFolderPattern.test(folder));
}

/**
 * Whether a path is conventionally documentation, such as README.md or docs/setup.md. Other Markdown files do not
 * count, since they may be content that gets deployed. Files under `templates` do not count either, since Helm renders
 * every file there.
 */
export function hasDocumentationName(name: string): boolean {
  return documentationPattern.test(name) && !name.split("/").includes("templates");
}

/** Whether a file whose name starts with a dot is meant for a deployer. */
function hasHiddenInputName(fileName: string): boolean {
  return /^\.argocd-source|values/i.test(fileName);
}

/**
 * Whether a file could be deployment input, judging by its path and its text. `text` is undefined if the file cannot be
 * read.
 */
export function couldBeDeploymentInput(name: string, text: string | undefined): boolean {
  if (!hasDeploymentInputName(name)) return false;
  if (text === undefined || couldBeManifest(text)) return true;
  const folders = name.toLowerCase().split("/");
  const fileName = folders.pop() ?? "";
  if (!/^[ \t]*(?!---)[^\s#]/m.test(text)) return false;
  if (fileName.includes("values") || isLockedByGitCrypt(text)) return true;
  if (fileName.startsWith(".")) return hasHiddenInputName(fileName);
  if (fileName.endsWith(".json") || folders.some((folder) => otherToolFolderPattern.test(folder))) return false;
  if (/^(?:kustomization|chart)(?:\.ya?ml)?$/.test(fileName)) return true;
  // The file is not a manifest. If it still has `kind` and `apiVersion`, it is the configuration of a local tool and is
  // not deployed. The configuration of kustomize and its built-in plugins is the exception.
  const isToolConfig = /^kind:/m.test(text) && /^apiVersion:[ \t]*(?!builtin|kustomize)\w/m.test(text);
  return !isToolConfig && !toolNames.includes(fileName.split(".")[0] ?? "") && !otherToolKeyPattern.test(text);
}
