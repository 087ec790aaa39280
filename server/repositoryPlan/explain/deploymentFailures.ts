/** The errors that come from the deploy tool or from the state of the cluster, and not from a field of an object. */
import type { KnownApplyError } from "./knownError.ts";

const missingKind = {
  reason: "The cluster has no kind {kind} at {version}",
  advice: "Install its CRD first, or correct apiVersion and kind. A Kubernetes upgrade may have removed this version",
  ruleCodes: ["unknown-kind"],
};

const clusterFailures: readonly KnownApplyError[] = [
  {
    pattern:
      /no matches for kind(?<!current release manifest.{0,400}) "(?<kind>\w{1,63})" in (?:version|group) "(?<version>[\w./-]{1,300})"/g,
    ...missingKind,
  },
  {
    pattern:
      /API could not find (?:version "\w{1,63}" of )?(?<version>[\w.-]{1,253})\/(?<kind>\w{1,63}) for requested/g,
    ...missingKind,
  },
  {
    pattern: /namespaces "(?<namespace>[\w-]{1,63})" not found/g,
    reason: "The namespace {namespace} does not exist",
    advice:
      "Create it first, or correct its name. Helm creates it with --create-namespace, and Argo CD with CreateNamespace=true",
    ruleCodes: ["namespace-missing"],
  },
  {
    pattern: /unable to create new content in namespace (?<namespace>[\w-]{1,63}) because/g,
    reason: "The namespace {namespace} is being deleted",
    advice: "Wait until it is gone, then create it again",
    ruleCodes: ["namespace-terminating"],
  },
  {
    pattern: /failed calling webhook "(?<webhook>[\w.-]{1,253})"/g,
    reason: "The API server could not call the admission webhook {webhook}",
    advice:
      "The manifest is not at fault. Check that the webhook's pods are ready and that its certificate is valid, then apply again",
  },
  {
    pattern:
      /(?:admission webhook|ValidatingAdmissionPolicy) ["'](?<policy>[\w.-]{1,253})["'](?: with binding '[\w.-]{1,253}')? denied(?!.{0,700}is already (?:defined in ingress|managed by the))/g,
    reason: "The admission check {policy} denied the request",
    advice: "Change the manifest as its message says. Force does not help",
  },
  {
    pattern: /cannot (?<verb>get|list|create|update|patch|delete) resource "(?<resource>[\w./-]{1,253})" in API group/g,
    reason: "The deploying account may not {verb} {resource}",
    advice: "Check the context and the namespace, or grant that right with a Role",
  },
];

const toolFailures: readonly KnownApplyError[] = [
  {
    pattern: /namespace not specified/g,
    reason: "An object has no namespace, and Flux has no default",
    advice: "Add metadata.namespace, or set targetNamespace in the Kustomization",
    ruleCodes: ["namespace-required"],
  },
  {
    pattern:
      /the namespace from the provided object "(?<namespace>[\w-]{1,63})" does not match the namespace "(?<flag>[\w-]{1,63})"/g,
    reason: "The manifest says namespace {namespace}, and -n says {flag}",
    advice: "Drop the flag, or make the two agree",
    ruleCodes: ["namespace-mismatch"],
  },
  {
    pattern: /error converting YAML to JSON|apiVersion not set|kind not set|Object 'Kind' is missing/g,
    reason: "A document is not valid YAML, or lacks apiVersion or kind",
    advice: "Open the file that the error names, or run kubectl ownership check on it to get the line",
    ruleCodes: ["yaml-problem"],
  },
  {
    pattern: /unable to build kubernetes objects from current release manifest/g,
    reason: "The last Helm release was stored with an API version that the cluster no longer serves",
    advice: "Correcting the chart is not enough. Rewrite the stored release with the helm mapkubeapis plugin",
    ruleCodes: ["removed-api"],
  },
  {
    pattern: /another operation \(install\/upgrade\/rollback\) is in progress/g,
    reason: "The Helm release is pending: another install, upgrade or rollback is running, or was interrupted",
    advice:
      "Wait if one is running. Otherwise find the last deployed revision with helm history, and helm rollback to it. Do not uninstall: that deletes the release's objects",
    ruleCodes: ["release-blocked"],
  },
  {
    pattern: /has no deployed releases/g,
    reason: "The Helm release has no deployed revision to upgrade",
    advice: ({ upgradeOrInstall }) =>
      `Check its name and namespace with helm history${upgradeOrInstall ? `. If it was never installed, use ${upgradeOrInstall}` : ""}`,
  },
  {
    pattern: /cannot re-?use a name that is still in use/g,
    reason: "A Helm release of this name already exists",
    advice: ({ upgradeOrInstall }) =>
      upgradeOrInstall ? `Use ${upgradeOrInstall}` : "Give this release another name, or import the existing one",
  },
  {
    pattern: /values don't meet the specifications of the schema/g,
    reason: "The values do not match the chart's values.schema.json",
    advice: "Correct or remove the values that the error lists",
    ruleCodes: ["invalid-values"],
  },
  {
    pattern: /unable to get apiresource from unstructured: (?<version>[\w./-]{1,300}), Kind=(?<kind>\w{1,63})/g,
    reason: "The chart looks up {kind} in {version}, which the cluster does not serve",
    advice: "Install its CRD first, or guard the lookup with .Capabilities.APIVersions.Has",
    ruleCodes: ["release-blocked"],
  },
  {
    pattern:
      /(?:substitute from '|could not resolve (?=Secret|ConfigMap))[^:]{1,600}: \w{1,10} "(?<source>[\w.-]{1,253})" not found/g,
    reason: "Flux reads variables or values from {source}, which is not in the cluster",
    advice:
      "Create that ConfigMap or Secret in the namespace of the Flux object, correct the name, or set optional: true",
    ruleCodes: ["build-fails"],
  },
  {
    pattern: /mapping key "[^"]{1,300}" already defined at line/g,
    reason: "A key is written twice in one map",
    advice:
      "Remove one of the two. The error counts lines in the built object, so run kubectl ownership check to get the file's line",
    ruleCodes: ["build-fails", "yaml-duplicate-key"],
  },
  {
    pattern:
      /(?:(?:execution|parse) error at \(|template: (?!.{1,900}unable to get apiresource))(?<template>[\w./-]{1,400}:\d{1,6})[:)]/g,
    reason: "The chart does not render: it stops at {template}",
    advice: "Set the value that the error asks for, or correct the template",
    ruleCodes: ["build-fails"],
  },
  {
    pattern: /but missing in charts\/ directory/g,
    reason: "A dependency of the chart is not downloaded",
    advice: "Run helm dependency build",
  },
  {
    pattern: /chart requires kubeVersion/g,
    reason: "The chart does not support this version of Kubernetes",
    advice: "Use a version of the chart whose kubeVersion includes the cluster's",
  },
  {
    pattern: /may not add resource with an already registered id/g,
    reason: "The kustomization has the same object twice",
    advice: "List it once, and change it with a patch",
    ruleCodes: ["same-object-twice"],
  },
  {
    pattern:
      /evalsymlink failure on|unable to find one of 'kustomization|no resource matches strategic merge patch|no matches for Id |kustomization path not found|app path does not exist/g,
    reason: "The kustomization does not build: a file, folder or patch target is missing",
    advice: "Correct the entry that the error names, or run kubectl ownership check on it to get the line",
  },
  {
    pattern: /operation does not apply: doc is missing (?:path|key)/g,
    reason: "A JSON patch, or an ignore rule of a Flux Kustomization, names a field that the manifest lacks",
    advice: "Write the field into the manifest, or correct the path",
    ruleCodes: ["ignored-field"],
  },
  {
    pattern: /forceConflicts enabled when serverSideApply disabled/g,
    reason: "Helm's --force-conflicts needs server-side apply",
    advice: "Use --server-side=true --force-conflicts together",
    ruleCodes: ["refused-flag"],
  },
  {
    pattern: /cannot use server-side apply and force replace together/g,
    reason: "Helm's --force-replace does not work with server-side apply",
    advice: "To overwrite conflicting fields, use --force-conflicts instead",
    ruleCodes: ["refused-flag"],
  },
  {
    pattern: /flags in the group \[force(?:-replace)? force-conflicts\]/g,
    reason: "Helm refuses --force together with --force-conflicts",
    advice: "Drop --force, which is also called --force-replace",
    ruleCodes: ["refused-flag"],
  },
  {
    pattern:
      /(?:unknown flag: |invalid argument "\w{1,20}" for ")(?<flag>--(?:force-replace|force-conflicts|server-side|rollback-on-failure|recreate-pods|wait))\b/g,
    reason: "This version of Helm does not accept {flag} as it was passed",
    advice: "Helm 3 and 4 have different flags: compare helm version with helm upgrade --help",
    ruleCodes: ["refused-flag"],
  },
  {
    pattern:
      /create: failed to create: Request entity too large|chart file "[^"]{1,400}" is larger than the maximum file size/g,
    reason: "The chart or its release is too large for Helm",
    advice: "List the files that no template needs, and .git, in .helmignore",
    ruleCodes: ["release-too-large"],
  },
  {
    pattern:
      /(?:is not permitted (?:in|to use)|of the allowed destinations in|Application referencing) project '?(?<project>[\w.-]{0,252}\w)/g,
    reason: "AppProject {project} does not exist, or does not allow this repository, destination or kind",
    advice: "Extend the AppProject, or move the Application to another one",
    ruleCodes: ["project-refuses"],
  },
];

export const deploymentFailures: readonly KnownApplyError[] = [
  {
    pattern: /exists and cannot be imported into the current release/g,
    reason: "already exists and is not part of this Helm release",
    advice: ({ takeOwnership = "Helm's label and annotations" }) =>
      `Rename it in the chart, or adopt it with ${takeOwnership} once no other release deploys it`,
    ruleCodes: ["release-ownership"],
  },
  {
    pattern: /is part of applications /g,
    reason: "is deployed by two Argo CD Applications",
    advice: "Deploy it from one only. Make sure that the other does not prune it",
    ruleCodes: ["shared-object"],
  },
  ...[...clusterFailures, ...toolFailures].map((error): KnownApplyError => ({ ...error, isSentence: true })),
];
