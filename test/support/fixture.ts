/**
 * Fixture texts in sections:
 *
 *     //- manifest manager=ci also: with=client-side, force=on, manager=auto (inferred), namespace=other (by -n),
 *     levels=CODE:hint, release=NAME kind: Deployment spec:
 *       replicas: 3
 *       ^^^^^^^^ error apply-conflict 💡 the HPA … to 5
 *     //- live age=3h also: state=absent or stale, context=prod, records=unreadable, space=missing (its namespace),
 *     class=fixed spec:
 *       replicas: 5    # @kube-controller-manager=Update/scale
 *     //- watched                        versions of the live object that were seen before it, with --- between them
 *     //- undeployed                     why nothing deploys the file, and after a period the advice
 *     //- unset                          a variable without a value, and the keys of its field
 *     //- random                         the JSON pointer of a field that the chart generates
 *     //- rejected                       why Helm rejects the values of the manifest's release
 *     //- deployer                       the Flux Kustomization or Argo CD Application that applies the manifest
 *     //- replaced                       a live object that this applied, and whose place the manifest takes
 *     //- policy                         a Namespace, ResourceQuota or LimitRange that judges the manifest's pods
 *     //- warned                         a warning of the server, in its answer to a dry run
 *     //- scaler                         the kind and name of the workload's autoscaler among the checked files
 *     //- before                         what a document before this one says of the object
 *     //- schema of a custom kind, in structured-merge-diff's notation; its root is the type "root" //- definition or
 *     the OpenAPI schema of it, as a CustomResourceDefinition has it
 *
 * A `^^^` marker is followed by the parts of the message under test: owners, paths, values. Whole messages are in the
 * examples of test/data, which `vitest -u` updates, so that rewording touches few tests. `$0` is the cursor.
 * Without a `live` section the manifest is a fragment of a new object, which may lack required fields; with
 * `state=absent` it is complete. In YAML, a missing apiVersion, kind (of the live object), metadata.name or
 * metadata.namespace gets a default.
 */

import { findReinstall } from "../../server/applyPlan/analysis/reinstalls.ts";
import { findOtherTrackingUnit } from "../../server/desiredState/deployers/otherUnit.ts";
import { adjustApplierForDeployer, resolvePrunedObjects } from "../../server/desiredState/deployers/policy.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { parseDocumentTrees } from "../../shared/manifest/documents.ts";
import type { ManifestDocument } from "../../shared/manifest/model.ts";
import { readObjectKey } from "../../shared/manifest/objectKey.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { randomInputName } from "../../shared/ownership/model/renderFacts.ts";
import {
  type Applier,
  decodeLiveObject,
  type LiveLookupResult,
  type OwnershipChange,
  type SeverityByRuleCode,
  type SeverityOrOff,
  type Snapshot,
} from "../../shared/ownership/model/snapshot.ts";
import { inferApplier } from "../../shared/ownership/owners/appliers/inferApplier.ts";
import { updateOwnershipHistory } from "../../shared/ownership/owners/ownershipChanges.ts";
import { listBundledKinds } from "../../shared/schema/bundled.ts";
import { readCrdKinds } from "../../shared/schema/fromCrd.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { evaluateYaml } from "../../shared/yaml/evaluate.ts";
import { readOwnerComments } from "./ownerComments.ts";
import { schemaFromSmd } from "./smdSchema.ts";
import { applier, configOf, kindOf, now, objectOf, savedLive, snapshot } from "./snapshots.ts";

export interface Fixture {
  /** The manifest without markers and cursor. */
  readonly text: string;
  readonly document: ManifestDocument;
  /** One per object of the manifest. */
  readonly snapshots: readonly Snapshot[];
  readonly cursor: number | undefined;
  readonly expected: readonly ExpectedFinding[];
}

export interface ExpectedFinding {
  readonly line: number;
  readonly column: number;
  readonly length: number;
  readonly severity: string;
  readonly code: string;
  readonly fixable: boolean;
  /** Parts that the message must contain, with " … " between them. */
  readonly words: string;
}

export function readFixture(source: string): Fixture {
  const sections = sectionsOf(source);
  const manifest = sections.get("manifest");
  if (manifest === undefined) throw new Error("a fixture needs a manifest section");
  const { text, cursor, expected } = readMarks(withFixtureDefaults(manifest.text));
  const document = parseDocument(text);
  const type = typeOf(sections);
  const snapshots = document.objects.map((object) => {
    const kind = kindOf(object.apiVersion, object.kind, type);
    const answer = liveAnswer(sections.get("live"), object.kind, object.apiVersion, kind.type);
    const live = afterWatching(answer, sections.get("watched"), object.kind, object.apiVersion, kind.type);
    const named = applierOf(manifest.options, object.value, live, kind);
    const as = named.decided && !sections.has("live") ? { ...named, partial: true } : named;
    const before = sections.get("before");
    const deployer = sections.get("deployer");
    const [unset, ...keys] = sections.get("unset")?.text.trim().split(" ") ?? [];
    const randomField = sections.get("random")?.text.trim();
    const [reason, advice = ""] = sections.get("undeployed")?.text.trim().split(". ") ?? [];
    const warning = sections.get("warned")?.text.trim();
    const rejected = sections.get("rejected");
    const replaced = sections.get("replaced");
    const levels = levelsOf(manifest.options.get("levels"));
    const release = sections.get("manifest")?.options.get("release");
    const config = {
      ...(deployer && configOf(deployer.text)),
      ...(release !== undefined && { release: { name: release, namespace: "shop" } }),
    };
    const given = {
      ...snapshot(document, object, live, as, kind, config),
      ...namespaceOf(sections),
      levels,
      scalerName: sections.get("scaler")?.text.trim(),
      reinstall: findReinstall(
        {
          live: { answer: (_, key) => (key.kind === object.kind ? live : { state: "pending" }) },
          releases: { findLast: () => undefined, findProblem: () => undefined },
          options: { readsReleasesOfObjects: true },
        },
        { target: { kubeconfig: undefined, context: undefined, namespace: undefined }, dataKinds: undefined },
        readObjectKey(object.value),
        object.value,
      ),
      sharedWith: "live" in live ? findOtherTrackingUnit(config, live.live) : undefined,
      ...(unset !== undefined && { renderFacts: { unsetVariables: [{ names: [unset], keys }] } }),
      ...(warning && { dryRun: { warnings: [warning], changedPaths: [], object: object.value } }),
      ...(reason && { undeployed: { reason, advice, isInSource: true } }),
      ...(randomField && {
        renderFacts: { unknownInputs: [{ name: randomInputName, fields: [randomField], incomplete: [] }] },
      }),
      ...(rejected && { renderFacts: { rejections: [{ keys: [], message: rejected.text.trim() }] } }),
      ...(replaced && { replaces: resolvePrunedObjects(config, [objectOf(replaced.text)]) }),
    };
    return before === undefined
      ? given
      : { ...given, duplicates: { before: objectOf(withFixtureDefaults(before.text)), after: undefined } };
  });
  return { text, document, snapshots, cursor, expected };
}

/** The type of a custom kind. */
function typeOf(sections: ReadonlyMap<string, Section>): SchemaType | undefined {
  const schema = sections.get("schema");
  const definition = sections.get("definition");
  if (schema !== undefined) return { schema: schemaFromSmd(yamlValue(schema.text)), type: { named: "root" } };
  if (definition === undefined) return undefined;
  const version = new Map<string, Value>([
    ["name", "v1"],
    ["schema", new Map([["openAPIV3Schema", yamlValue(definition.text)]])],
  ]);
  const names = new Map([["kind", "Widget"]]);
  return readCrdKinds(
    new Map([
      [
        "spec",
        new Map<string, Value>([
          ["group", "example.dev"],
          ["names", names],
          ["versions", [version]],
        ]),
      ],
    ]),
  )[0]?.type;
}

/** The manifest with the fixture's defaults filled in, so that a fix's result can be compared. */
export function withFixtureDefaults(text: string, kindName?: string, version?: string): string {
  if (text.startsWith("{")) return text;
  if (text.includes(longText))
    return withFixtureDefaults(text.replace(longText, "x".repeat(300_000)), kindName, version);
  const plain = text.replace("$0", "");
  const kind = kindName ?? /^kind: *(\w+)/m.exec(plain)?.[1] ?? "ConfigMap";
  const apiVersion = version ?? versionOf(kind);
  const head = [
    /^\uFEFF?apiVersion:/m.test(plain) ? "" : `apiVersion: ${apiVersion}\n`,
    /^kind:/m.test(plain) ? "" : `kind: ${kind}\n`,
    /^metadata:/m.test(plain) ? "" : "metadata: { name: web, namespace: shop }\n",
  ];
  const named = /^metadata:[^\n]*\n(?: +.*\n)*? +name:/m.test(text)
    ? text
    : text.replace(/^metadata:\n/m, "metadata:\n  name: web\n  namespace: shop\n");
  return head.join("") + named;
}

/** A placeholder for that much text. */
const longText = "<300 kB of text>";

interface Section {
  readonly options: ReadonlyMap<string, string>;
  readonly text: string;
}

function sectionsOf(source: string): ReadonlyMap<string, Section> {
  const sections = new Map<string, Section>();
  for (const part of source.split(/^\/\/- /m).slice(1)) {
    const [head = "", ...lines] = part.split("\n");
    const [name = "", ...options] = head.trim().split(/\s+/);
    sections.set(name, {
      options: new Map(options.map((option) => option.split("=") as [string, string])),
      text: lines.join("\n"),
    });
  }
  return sections;
}

function readMarks(source: string): Pick<Fixture, "text" | "cursor" | "expected"> {
  const lines: string[] = [];
  const expected: ExpectedFinding[] = [];
  for (const line of source.split("\n")) {
    const mark = /^( *)(\^+) (\w+) ([\w.-]+)( 💡)?(?: (.*))?$/u.exec(line);
    if (mark === null) lines.push(line);
    else {
      const [, indent = "", carets = "", severity = "", code = "", bulb, words = ""] = mark;
      expected.push({
        line: lines.length - 1,
        column: indent.length,
        length: carets.length,
        severity,
        code,
        fixable: bulb !== undefined,
        words,
      });
    }
  }
  const text = lines.join("\n");
  const cursor = text.indexOf("$0");
  return { text: text.replace("$0", ""), cursor: cursor < 0 ? undefined : cursor, expected };
}

function liveAnswer(
  section: Section | undefined,
  kind: string,
  apiVersion: string,
  type: SchemaType,
): LiveLookupResult {
  const context = section?.options.get("context");
  const source =
    context === undefined ? ({ from: "file", file: "live.yaml" } as const) : clusterSource(context, section?.options);
  const state = section === undefined ? "absent" : section.options.get("state");
  if (state === "absent") return { state, source };
  if (state === "denied" || state === "unreachable" || state === "slow" || state === "noSuchKind")
    return { state, source, message: `the cluster is ${state}` };
  if (section === undefined) throw new Error("unreachable");
  const text = withFixtureDefaults(section.text, kind, apiVersion);
  const hours = section.options.get("age");
  const time = hours === undefined ? undefined : new Date(now - Number.parseInt(hours, 10) * 3_600_000).toISOString();
  const object = state === "ownersUnknown" ? objectOf(text) : readOwnerComments(text, type, time);
  const answer = section.options.get("records") === "unreadable" ? unreadable(savedLive(object)) : savedLive(object);
  if (answer.state !== "live") return answer;
  return state === "stale" ? { ...answer, source, readAt: now - 180_000, stale: unreachable } : { ...answer, source };
}

/** The live object after others that were seen before it. */
function afterWatching(
  live: LiveLookupResult,
  watched: Section | undefined,
  kind: string,
  apiVersion: string,
  type: SchemaType,
): LiveLookupResult {
  if (live.state !== "live" || watched === undefined) return live;
  const before = watched.text
    .split(/^---\n/m)
    .map((text) => decodeLiveObject(readOwnerComments(withFixtureDefaults(text, kind, apiVersion), type, undefined)));
  let ownershipChanges: readonly OwnershipChange[] = [];
  for (const [index, version] of before.entries())
    ownershipChanges = updateOwnershipHistory(ownershipChanges, version, before[index + 1] ?? live.live);
  return { ...live, ownershipChanges };
}

/** What is wrong with the namespace, or with the class of a claim. */
function namespaceOf(
  sections: ReadonlyMap<string, Section>,
): Pick<Snapshot, "namespaceFlag" | "namespaceProblem" | "storageClass" | "podPolicies"> {
  const policies = sections.has("policy") ? [objectOf(sections.get("policy")?.text ?? "")] : undefined;
  const flag = sections.get("manifest")?.options.get("namespace");
  const trouble = sections.get("live")?.options.get("space");
  return {
    ...(sections.get("live")?.options.get("class") === "fixed" && { storageClass: "fixed" }),
    ...(policies && { podPolicies: { namespace: "shop", before: policies, after: policies, knowsLimitRanges: true } }),
    ...(flag !== undefined && { namespaceFlag: flag }),
    ...((trouble === "missing" || trouble === "terminating") && { namespaceProblem: trouble }),
  };
}

const unreachable = { state: "unreachable", message: "10.0.0.1 cannot be reached" } as const;

function unreadable(answer: LiveLookupResult): LiveLookupResult {
  if (answer.state !== "live") return answer;
  return { ...answer, live: { ...answer.live, managedFields: [], problems: ["entry 2: no FieldsV1"] } };
}

function clusterSource(context: string, options: ReadonlyMap<string, string> | undefined) {
  return {
    from: "cluster",
    context,
    namespace: "shop",
    namespaceAssumed: options?.get("namespace") === "assumed",
  } as const;
}

function applierOf(
  options: ReadonlyMap<string, string>,
  object: Snapshot["object"]["value"],
  live: LiveLookupResult,
  kind: Snapshot["kind"],
): Applier {
  const manager = options.get("manager") ?? "ci";
  const isNamespaceAssumed = kind.namespaced && stringAt(object, "metadata", "namespace") === undefined;
  if (manager === "auto") {
    const request = { manifest: object, live: "live" in live ? live.live : undefined };
    return adjustApplierForDeployer(
      inferApplier({ manifestObjects: [object], live: request.live, kind, isNamespaceAssumed, vote: undefined }),
      request,
      false,
    );
  }
  const way = options.get("with");
  if (way === "client-side" || way === "helm3" || way === "replace")
    return applier(manager, { with: way, force: null });
  return applier(manager, { force: options.get("force") === "on" });
}

function levelsOf(option: string | undefined): SeverityByRuleCode {
  const [code, level] = option?.split(":") ?? [];
  return code === undefined || level === undefined ? {} : { [code]: level as SeverityOrOff };
}

/** The version at which the bundled schema knows the kind. */
function versionOf(kind: string): string {
  const versions = listBundledKinds().filter((known) => known.kind === kind);
  return (
    (versions.find(({ apiVersion }) => /(^|\/)v\d+$/.test(apiVersion)) ?? versions[0])?.apiVersion ?? "example.dev/v1"
  );
}

/** YAML that is no Kubernetes object. */
function yamlValue(text: string): Value {
  const [root] = parseDocumentTrees(text).roots;
  return root === undefined ? null : evaluateYaml(root).value;
}
