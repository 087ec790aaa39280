/** What a command line names for checking: the files of `-f`, the kustomization of `-k`, or the release of `--helm`. */

import path from "node:path";
import { hideLogin } from "../../../shared/masking/commandValues.ts";
import { isAddress } from "../../../shared/util/address.ts";
import { formatList } from "../../../shared/util/text.ts";
import { createKustomizationUnit, listKustomizationFiles } from "../../desiredState/catalog/public.ts";
import { createPlainFilesUnit, hasKustomization, helmfileDiscovery } from "../../desiredState/deployers/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CheckInputs, CliEnvironment } from "../model.ts";
import { printLine } from "../terminal/printable.ts";
import { resolveReleaseFromFlags } from "./chart.ts";
import { nameFolderOfExports } from "./exportInputs.ts";
import { type InputReadOptions, readInputs, reportUnreadable } from "./inputs.ts";
import { createAddressReader } from "./remoteFiles.ts";
import { findRepositoryRoots } from "./workspaceOptions.ts";

export async function readCheckInputs(options: CheckOptions, environment: CliEnvironment): Promise<CheckInputs> {
  const { inputs, recursive, kustomize, chart } = options;
  if (chart !== undefined) return resolveReleaseFromFlags(chart, options, environment);
  const readOptions = { ...environment, recursive };
  if (options.helmfile !== undefined) return readHelmfile(options.helmfile, readOptions);
  if (kustomize !== undefined) return readKustomization(kustomize, readOptions);
  const readAddress = createAddressReader(options, environment);
  if (options.deployCommand !== undefined) return readAppliedFiles(inputs, { ...readOptions, readAddress });
  const vendorFolders: string[] = [];
  const result = await readInputs(inputs, {
    ...readOptions,
    readAddress,
    refusesLinkedFolders: true,
    onVendorFolder: (name) => vendorFolders.push(`${name}${path.sep}`),
  });
  if (vendorFolders.length > 0)
    printLine(environment.stderr, `note: skipped ${formatList(vendorFolders)}; to check one, name it with -f`);
  return { ...result, inputs: nameFolderOfExports(result.inputs) };
}

/** `kubectl apply -f` sends each file as it is, whichever overlay or deployer also uses it, and skips none. */
async function readAppliedFiles(names: readonly string[], readOptions: InputReadOptions): Promise<CheckInputs> {
  const { inputs, ...failures } = await readInputs(names, { ...readOptions, refusesLinkedFolders: true });
  if (inputs.length === 0) return { inputs, ...failures };
  const files = inputs.map(({ name, path: file = name }) => file);
  return {
    ...failures,
    inputs: inputs.map((input) => ({ ...input, isNamed: true })),
    unit: createPlainFilesUnit(
      files,
      findRepositoryRoots(
        inputs.map((input) => input.path),
        readOptions.cwd,
      ),
    ),
  };
}

async function readKustomization(name: string, readOptions: InputReadOptions): Promise<CheckInputs> {
  if (isAddress(name)) {
    const reason = "-k takes a folder here. List the address under resources in a kustomization.yaml, and check that";
    return { inputs: [], ...reportUnreadable([{ name: hideLogin(name), reason }]) };
  }
  const folder = path.resolve(readOptions.cwd, name);
  const [root = folder] = findRepositoryRoots([path.join(folder, "kustomization.yaml")], readOptions.cwd);
  const fileListing = await listKustomizationFiles(folder, root);
  const unit = createKustomizationUnit(folder, [root]);
  if ("problem" in fileListing)
    return (await hasKustomization(folder))
      ? { inputs: [], problems: [], unit, needsRenderToValidate: true }
      : { inputs: [], ...reportUnreadable([{ name, reason: fileListing.problem }]) };
  const relativePaths = fileListing.files.map((file) => path.relative(readOptions.cwd, file));
  return { ...(await readInputs(relativePaths, readOptions)), unit };
}

async function readHelmfile(name: string, readOptions: InputReadOptions): Promise<CheckInputs> {
  const { inputs: allInputs, ...failures } = await readInputs([name], readOptions);
  const inputs = allInputs.filter(({ text, path = "" }) => helmfileDiscovery.mayDeclareApplies(text, path));
  if (inputs.length + failures.problems.length > 0)
    return { inputs, ...failures, ...(name === "-" && { anchor: path.join(readOptions.cwd, "helmfile.yaml") }) };
  const reason = 'it lists no releases; pipe in the output of "helmfile build --embed-values"';
  return { inputs, ...reportUnreadable([{ name: allInputs[0]?.name ?? name, reason }]) };
}
