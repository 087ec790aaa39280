/** The values that a Flux HelmRelease or an Argo CD Application says itself, or takes from ConfigMaps of the repository. */
import path from "node:path";
import { isMap, listAt, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import type { Files } from "../files/files.ts";
import type { GitOpsObject } from "../files/gitOps.ts";
import { readRegularFile } from "../files/regularFile.ts";
import type { InlineValues } from "../render/helm/release.ts";
import { argoSource, isSameObject, unreadWords } from "../render/kustomize/layers.ts";
import { partOfRendered } from "../render/kustomize/sources.ts";
import { documentsIn, fieldsAt, fieldsOf, type LocatedValue, textInside, wholeFile } from "../render/locatedValues.ts";
import { Refused, type Rendering } from "../render/model.ts";
import type { Renderings } from "./renderings.ts";

export interface AppliedRelease {
  /** The object as it is applied itself: an overlay may change it first. */
  readonly by: GitOpsObject;
  /** The last win. */
  readonly values: readonly InlineValues[];
}

export interface ReleaseReader {
  readonly files: Pick<Files, "roleOf" | "valuesFile">;
  readonly others: Pick<Renderings, "of">;
  /** Of open files. */
  readonly texts: ReadonlyMap<string, string>;
}

const maxBytes = 1024 * 1024;

/** Throws `Refused` where not all of them are known. */
export async function readAppliedRelease(written: GitOpsObject, { files, others, texts }: ReleaseReader): Promise<AppliedRelease> {
  const known = new Map(texts);
  const read = async (file: string): Promise<string> => {
    const text = known.get(file) ?? (await readRegularFile(file, maxBytes).catch((error) => refuse(file, unreadWords(error)))).toString();
    known.set(file, text);
    return text;
  };
  const documentsOf = async (file: string): Promise<readonly LocatedValue[]> =>
    documentsIn(await read(file), wholeFile(file, await read(file)));
  const { object, rendering } = await asApplied();
  const [value, spec] = [object.value, fieldsOf(object).get("spec")];
  const source = written.tool === "argo" && spec !== undefined ? await argoSource(spec, written, documentsOf) : undefined;
  const settings = written.tool === "flux" ? valueAt(value, "spec", "chart", "spec") : source?.value;
  const by = { ...written, value, settings: settings ?? null, namespace: stringAt(value, "metadata", "namespace") };
  const parts = written.tool === "flux" ? await valuesByFlux() : valuesByArgo();
  const values = parts.map((part) => ({ part, text: known.get(part.text.file) ?? rendering?.files.get(part.text.file) ?? "" }));
  return { by, values: values.filter(({ part }) => isMap(part.value)) };

  async function asApplied(): Promise<{ readonly object: LocatedValue; readonly rendering?: Rendering }> {
    const { file } = written;
    if (written.madeBy !== undefined) refuse(file, "makes Applications whose values are not looked at");
    if (files.roleOf(file).kind !== "overlayInput") {
      const object = (await documentsOf(file)).find((one) => isSameObject(one.value, written.value));
      return { object: object ?? refuse(file, "has changed") };
    }
    // With the others that are open: one may be a patch that is not saved yet.
    const open = [...texts].filter(([name]) => files.roleOf(name).kind === "overlayInput");
    const whole = (await others.of(new Map([...open, [file, await read(file)]]))).get(file);
    if (whole === undefined || "problem" in whole) return refuse(file, `applies it, and ${whole?.problem ?? "is not built"}`);
    const made = whole.rendering.objects.find(
      (one) => one.sources.get("")?.file === file && isNamed(one.value, stringAt(written.value, "kind"), written.name),
    );
    if (made === undefined) return refuse(file, `is not in what ${whole.name} makes`);
    return { object: partOfRendered(made, whole.rendering.files), rendering: whole.rendering };
  }

  function valuesByArgo(): readonly LocatedValue[] {
    const said = source === undefined ? new Map<string, LocatedValue>() : fieldsAt(source, "helm");
    const [asObject, asText] = [said.get("valuesObject"), said.get("values")];
    return asObject !== undefined ? [asObject] : asText === undefined ? [] : documentsInside(asText);
  }

  async function valuesByFlux(): Promise<readonly LocatedValue[]> {
    if (listAt(value, "spec", "postRenderers").length > 0) refuse(written.file, "changes what the chart makes by postRenderers");
    if (valueAt(value, "spec", "commonMetadata") !== undefined) refuse(written.file, "adds commonMetadata to what the chart makes");
    const found: LocatedValue[] = [];
    for (const from of listAt(value, "spec", "valuesFrom")) {
      const [kind, name = ""] = [stringAt(from, "kind"), stringAt(from, "name")];
      if (kind !== "ConfigMap") refuse(written.file, `takes values from the ${kind} ${name}, which is not read`);
      if (valueAt(from, "targetPath") !== undefined) refuse(written.file, "takes a single value from a ConfigMap");
      const data = await configMap(name);
      const text = data?.get(stringAt(from, "valuesKey") ?? "values.yaml");
      if (text !== undefined) found.push(...documentsInside(text));
      else if (valueAt(from, "optional") !== true)
        refuse(written.file, `takes values from the ConfigMap ${name}, which is not in the repository`);
    }
    const own = fieldsAt(object, "spec").get("values");
    return own === undefined ? found : [...found, own];
  }

  async function configMap(name: string): Promise<ReadonlyMap<string, LocatedValue> | undefined> {
    const made = rendering?.objects.find((one) => isNamed(one.value, "ConfigMap", name));
    if (made !== undefined && rendering !== undefined) return fieldsAt(partOfRendered(made, rendering.files), "data");
    const file = files.valuesFile(written, "ConfigMap", name);
    const found = file === undefined ? undefined : (await documentsOf(file)).find((one) => isNamed(one.value, "ConfigMap", name));
    return found && fieldsAt(found, "data");
  }
}

function documentsInside(part: LocatedValue): readonly LocatedValue[] {
  const { text, place } = textInside(part);
  return documentsIn(text, place);
}

function isNamed(object: Value, kind: string | undefined, name: string): boolean {
  return stringAt(object, "kind") === kind && stringAt(object, "metadata", "name") === name;
}

function refuse(file: string, why: string): never {
  throw new Refused("broken", `Not checked: ${path.basename(file)} ${why}`, file);
}
